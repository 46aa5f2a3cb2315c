services:
  api:
    image: seamproof-base
    working_dir: /app
    command: node api.mjs
    environment:
      KEY: ${KEY:-steady}
    volumes:
      - ./api.mjs:/app/api.mjs:ro
    expose: [8080]
  bank:
    image: seamproof-base
    command: [node, -e, "require('http').createServer((_, response) => response.end()).listen(8080)"]
    expose: [8080]
