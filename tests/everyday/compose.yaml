# MISTAKE names one of the mistakes in service.mjs. Without it, the system is right.
x-service: &service
  image: node:26
  working_dir: /app
  volumes: [".:/app:ro"]
  restart: unless-stopped
  depends_on: [db]
  environment: { MISTAKE: "${MISTAKE:-none}" }

services:
  db:
    image: postgres:16
    environment: { POSTGRES_PASSWORD: secret }
    volumes: ["./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro"]
  api: { <<: *service, command: node service.mjs api, expose: [8080] }
  worker: { <<: *service, command: node service.mjs worker }
