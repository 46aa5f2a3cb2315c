services:
  broker:
    image: rabbitmq:3
  worker:
    image: node:26
    command: node worker.mjs
    working_dir: /app
    volumes: [".:/app"]
    depends_on: [broker]
    expose: [8080]
    environment:
      # manual: the worker acknowledges a message once it is handled. automatic: the broker forgets it as soon as it is sent.
      ACK: ${ACK:-manual}
