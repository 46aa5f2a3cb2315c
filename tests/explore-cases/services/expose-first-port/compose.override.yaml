services:
  api:
    expose: !reset []
