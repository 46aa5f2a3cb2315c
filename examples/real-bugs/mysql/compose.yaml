services:
  db:
    image: mariadb:10.11
    environment: { MARIADB_ROOT_PASSWORD: secret }
    command:
      - sh
      - -c
      - |
        PATH=$$PATH:/usr/sbin
        set -- --no-defaults --datadir="$$DATA_DIR" --user="$$(id -un)" --innodb-log-file-size=8M --skip-name-resolve
        [ -d "$$DATA_DIR/shop" ] || echo 'CREATE DATABASE shop;' | mariadbd "$$@" --bootstrap
        exec mariadbd "$$@" --socket=socket --skip-grant-tables
    expose: [3306]
  api:
    # The repair is 1.9.3.
    command: ../installed/mysql-${DRIVER_VERSION:-1.3.0}
    depends_on: [db]
    environment:
      DATABASE: root:secret@tcp(db:3306)/shop
    ports: ["127.0.0.1::8080"]
