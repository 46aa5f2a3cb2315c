services:
  db:
    image: postgres:15
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: secret }
  api:
    command: ../installed/libpq
    depends_on: [db]
    environment:
      # `postgres` is lib/pq. The repair is `pgx`.
      DRIVER: ${DRIVER:-postgres}
      DATABASE_URL: postgres://shop:secret@db/shop?sslmode=disable
    ports: ["127.0.0.1::8080"]
