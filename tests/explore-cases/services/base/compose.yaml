services:
  db:
    image: postgres:15
    environment: { POSTGRES_USER: app, POSTGRES_PASSWORD: secret }
    volumes: ["./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro"]
  api:
    build: .
    command: node api.mjs
    restart: unless-stopped
    environment: { FIX: "${FIX:-off}", MODE: "${MODE:-usual}", PYTHONPATH: ../lib }
    expose: [8080]
    depends_on: [db]
