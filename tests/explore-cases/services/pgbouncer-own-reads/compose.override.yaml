services:
  db:
    environment: { POSTGRES_USER: postgres }
  pool:
    image: edoburu/pgbouncer
    command: pgbouncer bouncer.ini
    environment: { DB_USER: postgres, DB_PASSWORD: secret }
    expose: [5432]
    depends_on: [db]
  api: { depends_on: [pool] }
