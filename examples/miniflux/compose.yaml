# After Miniflux's contrib/docker-compose/basic.yml, with a command, and leave to fetch feeds from a private address.
services:
  db:
    image: postgres:18
    environment: { POSTGRES_USER: miniflux, POSTGRES_PASSWORD: secret, POSTGRES_DB: miniflux }
  miniflux:
    image: miniflux/miniflux:2.3.5
    command: installed/miniflux.app
    restart: always
    depends_on: [db]
    ports: ["80:8080"]
    environment:
      DATABASE_URL: postgres://miniflux:secret@db/miniflux?sslmode=disable
      LISTEN_ADDR: 0.0.0.0:8080 # the image sets this
      RUN_MIGRATIONS: "1"
      CREATE_ADMIN: "1"
      ADMIN_USERNAME: admin
      ADMIN_PASSWORD: test-only
      FETCHER_ALLOW_PRIVATE_NETWORKS: "1"
