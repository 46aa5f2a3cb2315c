services:
  redis:
    image: redis:7
    command: redis-server --appendonly yes
  shop:
    build: .
    command: node shop.mjs
    restart: unless-stopped
    depends_on: [redis]
    expose: [8080]
    environment:
      MISTAKE: ${MISTAKE:-none}
