services:
  api:
    restart: "no"
