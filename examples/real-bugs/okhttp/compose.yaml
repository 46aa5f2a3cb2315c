services:
  db:
    image: postgres:15
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: secret }
  # The repaired application of ../libpq.
  ledger:
    command: ../installed/libpq
    depends_on: [db]
    environment:
      DRIVER: pgx
      DATABASE_URL: postgres://shop:secret@db/shop?sslmode=disable
    expose: [8080]
  api:
    command: [java, -cp, "../installed:../installed/*", Gateway]
    depends_on: [ledger]
    environment:
      # The repair is `off`.
      RETRIES: ${RETRIES:-default}
    ports: ["127.0.0.1::8080"]
