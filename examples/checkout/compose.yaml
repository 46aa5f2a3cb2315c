# The defaults are the sound set-up. Each variable switches one safeguard off.
x-service: &service
  build: .
  depends_on: [db, broker]
  environment:
    DATABASE: shop:secret@tcp(db:3306)/shop
    NATS_URL: nats://broker:4222
    PROVIDER_URL: https://pay.example
    STABLE_KEYS: ${STABLE_KEYS:-on}
    OUTBOX: ${OUTBOX:-on}
    IDEMPOTENT_SHIPPING: ${IDEMPOTENT_SHIPPING:-on}
    COMPARE_AND_SET: ${COMPARE_AND_SET:-on}

services:
  broker:
    image: nats:2.10-alpine
    command: sh -c 'PATH=$$PATH:/usr/sbin exec nats-server --jetstream --store_dir "$${DATA_DIR:-/data}"'
    expose: [4222]
  db:
    image: mariadb:10.11
    environment: { MARIADB_DATABASE: shop, MARIADB_USER: shop, MARIADB_PASSWORD: secret, MARIADB_ROOT_PASSWORD: secret }
    command: --transaction-isolation=READ-COMMITTED --idle-transaction-timeout=3
  shipping:
    <<: *service
    command: installed/checkout shipping
  api:
    <<: *service
    command: installed/checkout api
    ports: ["127.0.0.1::8080"]
