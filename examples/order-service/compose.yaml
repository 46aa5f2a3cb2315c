# The defaults are the sound set-up. Each variable switches one safeguard off.
x-service: &service
  build: .
  depends_on: [db, broker]
  environment:
    DATABASE_URL: postgres://shop:secret@db/shop
    BROKER_URL: amqp://guest:guest@broker
    PAYMENTS_URL: http://payments:8001
    OUTBOX: ${OUTBOX:-on}
    PAYMENT_KEYS: ${PAYMENT_KEYS:-on}
    EVENT_IDS: ${EVENT_IDS:-on}

services:
  db:
    image: postgres:15
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: secret }
    volumes: ["./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro"]
    ports: ["127.0.0.1:15432:5432"]
  broker:
    image: rabbitmq:3
    ports: ["127.0.0.1:15672:5672"]
  payments:
    <<: *service
    command: /usr/bin/python3 -uB payments.py
    ports: ["127.0.0.1:18001:8001"]
  invoices:
    <<: *service
    command: /usr/bin/python3 -uB invoices.py
  api:
    <<: *service
    command: /usr/bin/python3 -uB api.py
    ports: ["127.0.0.1:18000:8000"]
