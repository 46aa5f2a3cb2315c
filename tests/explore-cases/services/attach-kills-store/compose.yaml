services:
  cache:
    # Stands for `image: redis:7`, without a pull: Debian's server, with its default persistence.
    image: seamproof-base:latest
    volumes:
      - /usr/bin/redis-server:/usr/local/bin/redis-server:ro
      - /usr/bin/redis-cli:/usr/local/bin/redis-cli:ro
      - ${LIBRARIES}:/hostlib:ro
    environment: { LD_LIBRARY_PATH: /hostlib }
    command: redis-server --protected-mode no --dir /tmp
    expose: [6379]
  api:
    image: seamproof-base:latest
    working_dir: /app
    volumes: ["./api.mjs:/app/api.mjs:ro", "${MODULES}:/app/node_modules:ro"]
    command: node api.mjs
    expose: [8080]
    depends_on: [cache]
