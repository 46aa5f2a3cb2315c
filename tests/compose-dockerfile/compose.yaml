services:
  cache:
    image: redis:7
    command: sh -c 'redis-server --dir /data --port "$$PORT"'
    environment: [PORT=6390]
  api:
    build: .
    environment: [LISTEN_AT]
