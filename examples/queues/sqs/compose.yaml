x-service: &service
  build: .
  restart: unless-stopped
  depends_on: [db, broker]
  environment:
    DATABASE_URL: postgres://shop:secret@db/shop
    VERSION: ${VERSION:-sound}
    NODE_PATH: ../installed/node_modules
    AWS_ENDPOINT_URL: http://broker:4566
    AWS_DEFAULT_REGION: us-east-1
    AWS_REGION: us-east-1
    AWS_ACCESS_KEY_ID: test
    AWS_SECRET_ACCESS_KEY: test
    AWS_EC2_METADATA_DISABLED: "true"

services:
  db:
    image: postgres:15
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: secret }
    volumes: ["../schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro"]
  broker:
    build: .
    command: ../installed/python/bin/moto_server -H 0.0.0.0 -p 4566
    expose: [4566]
  api:
    <<: *service
    command: node main.cjs api
    expose: [8080]
  worker:
    <<: *service
    command: node main.cjs worker
    deploy: { replicas: 2 }
