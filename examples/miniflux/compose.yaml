# After Miniflux's contrib/docker-compose/basic.yml, with a command, and leave to fetch feeds from a private address.
services:
  miniflux:
    image: miniflux/miniflux:2.3.5
    command: installed/miniflux.app
    container_name: miniflux
    restart: always
    healthcheck:
      test: ["CMD", "/usr/bin/miniflux", "-healthcheck", "auto"]
    ports:
      - "80:8080"
    depends_on:
      db:
        condition: service_healthy
    environment:
      - DATABASE_URL=postgres://miniflux:secret@db/miniflux?sslmode=disable
      - LISTEN_ADDR=0.0.0.0:8080 # the image sets this
      - RUN_MIGRATIONS=1
      - CREATE_ADMIN=1
      - ADMIN_USERNAME=admin
      - ADMIN_PASSWORD=test123
      - FETCHER_ALLOW_PRIVATE_NETWORKS=1
  db:
    image: postgres:18
    container_name: postgres
    environment:
      - POSTGRES_USER=miniflux
      - POSTGRES_PASSWORD=secret
      - POSTGRES_DB=miniflux
    volumes:
      - miniflux-db:/var/lib/postgresql
    healthcheck:
      test: ["CMD", "pg_isready", "-U", "miniflux"]
      interval: 10s
      start_period: 30s
volumes:
  miniflux-db:
