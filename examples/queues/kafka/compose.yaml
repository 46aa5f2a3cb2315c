x-service: &service
  build: .
  restart: unless-stopped
  depends_on:
    db: { condition: service_started }
    topic: { condition: service_completed_successfully }
  environment:
    DATABASE_URL: postgres://shop:secret@db/shop
    VERSION: ${VERSION:-sound}
    PYTHONPATH: ../common

services:
  db:
    image: postgres:15
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: secret }
    volumes: ["../schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro"]
  broker:
    build: .
    command: sh broker.sh
    expose: [9092]
  topic:
    <<: *service
    command: ../installed/python/bin/python main.py topic
    restart: "no"
    depends_on: [broker]
  api:
    <<: *service
    command: ../installed/python/bin/python main.py api
    expose: [8080]
  worker:
    <<: *service
    command: ../installed/python/bin/python main.py worker
    deploy: { replicas: 2 }
