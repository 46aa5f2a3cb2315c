x-service: &service
  build: .
  restart: unless-stopped
  depends_on: [db, broker]
  environment:
    DATABASE_URL: postgres://shop:secret@db/shop
    VERSION: ${VERSION:-sound}
    NODE_PATH: ../installed/node_modules

services:
  db:
    image: postgres:15
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: secret }
    volumes: ["../schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro"]
  broker:
    image: redis:7
  api:
    <<: *service
    command: node main.cjs api
    expose: [8080]
  worker:
    <<: *service
    command: node main.cjs worker
    deploy: { replicas: 2 }
