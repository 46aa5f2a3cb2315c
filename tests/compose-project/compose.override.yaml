services:
  api:
    environment: { STORE: registers }
