services:
  db:
    image: mariadb:10.11
    environment: { MARIADB_DATABASE: shop, MARIADB_ROOT_PASSWORD: secret }
  api:
    # The repair is 1.9.3.
    command: ../installed/mysql-${DRIVER_VERSION:-1.3.0}
    depends_on: [db]
    environment:
      DATABASE: root:secret@tcp(db:3306)/shop
    ports: ["127.0.0.1::8080"]
