services:
  db:
    image: redis:7
  api:
    command: ../installed/go-redis
    depends_on: [db]
    environment:
      # 0 means the default, which is three retries. The repair is -1, for none.
      REDIS_URL: redis://db?max_retries=${MAX_RETRIES:-0}
    ports: ["127.0.0.1::8080"]
