services:
  api:
    image: seamproof-base
    working_dir: /app
    command: node service.mjs
    restart: unless-stopped
    environment:
      MISTAKE: ${MISTAKE:-none}
    volumes:
      - ./service.mjs:/app/service.mjs:ro
      - data:/data
    expose: [8080]
volumes:
  data:
