services:
  api:
    image: seamproof-base
    working_dir: /app
    command: node service.mjs sender
    volumes:
      - ./service.mjs:/app/service.mjs:ro
      - ../../node_modules/nodemailer:/app/node_modules/nodemailer:ro
    expose: [8080]
