x-node: &node
  image: node:26
  working_dir: /app
  volumes: [".:/app:ro"]
  restart: unless-stopped

services:
  db:
    image: postgres:16
    environment: { POSTGRES_PASSWORD: secret }
    volumes: ["./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro"]
  api:
    <<: *node
    command: node api.mjs
    depends_on: [db, pricing]
    ports: ["8080"]
  pricing:
    <<: *node
    command: node pricing.mjs
    depends_on: [rates]
    expose: [8080]
  rates:
    <<: *node
    command: node rates.mjs
    expose: [8080]
  worker:
    <<: *node
    command: node worker.mjs
    depends_on: [db]
    deploy: { replicas: 2 }
