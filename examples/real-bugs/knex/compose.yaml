services:
  db:
    image: postgres:15
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: secret }
  api:
    command: node api.cjs
    depends_on: [db]
    environment:
      # `explicit` calls trx.commit(). The repair is `callback`, where Knex commits.
      TRANSACTION: ${TRANSACTION:-explicit}
      DATABASE_URL: postgres://shop:secret@db/shop
    ports: ["127.0.0.1::8080"]
