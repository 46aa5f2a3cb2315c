# The default is the correct system. MISTAKE switches on one of the mistakes in MISTAKES.md.
x-service: &service
  image: node:26
  working_dir: /app
  volumes: [".:/app:ro"]
  restart: unless-stopped
  depends_on: [db]
  environment:
    DATABASE_URL: postgres://tickets:secret@db/tickets
    PAY_URL: https://pay.example
    VENUE_URL: https://venue.example
    MAIL_URL: https://mail.example
    WEBHOOK_TOKEN: local-webhook-token
    MISTAKE: ${MISTAKE:-none}

services:
  db:
    image: postgres:16
    environment: { POSTGRES_DB: tickets, POSTGRES_USER: tickets, POSTGRES_PASSWORD: secret }
    volumes: ["./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro"]
  api:
    <<: *service
    command: node src/api.js
    expose: [8080]
  worker:
    <<: *service
    command: node src/worker.js
