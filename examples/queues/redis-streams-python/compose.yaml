x-service: &service
  build: .
  restart: unless-stopped
  depends_on: [db, broker]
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
    image: redis:7
  api:
    <<: *service
    command: ../installed/python/bin/python main.py api
    expose: [8080]
  worker:
    <<: *service
    command: ../installed/python/bin/python main.py worker
    deploy: { replicas: 2 }
