services:
  api:
    build: .
    command: ./api
    restart: unless-stopped
    environment: { TRIES: "${TRIES:-2}" }
    expose: [8080]
