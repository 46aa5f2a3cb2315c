services:
  db:
    image: postgres:15
    environment: { POSTGRES_USER: app, POSTGRES_PASSWORD: secret }
    volumes: ["./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro"]
  redis:
    image: redis:7
    command: redis-server --repl-diskless-sync-delay 0
  replica:
    image: redis:7
    command: redis-server --replicaof redis 6379
    depends_on: [redis]
  api:
    build: .
    command: node api.mjs
    restart: unless-stopped
    depends_on: [db, redis, replica]
    environment: { FIX: "${FIX:-off}" }
    expose: [8080]
