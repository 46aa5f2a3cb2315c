x-service: &service
  image: seamproof-base
  working_dir: /app
  restart: unless-stopped
  volumes: ["./service.mjs:/app/service.mjs:ro", "../../node_modules:/app/node_modules:ro"]
  environment:
    WEAKNESS: ${WEAKNESS:-none}

services:
  payments:
    <<: *service
    command: node service.mjs payments
    expose: [50051]
  api:
    <<: *service
    command: node service.mjs api
    depends_on: [payments]
    expose: [8080]
