services:
  redis:
    image: redis:7
  api:
    build: .
    command: ${API:-node api.mjs}
    restart: unless-stopped
    depends_on: [redis]
    deploy: { replicas: 2 }
    expose: [8080]
    environment:
      STRIPE_WEBHOOK_SECRET: whsec_of_the_test
      MISTAKE: ${MISTAKE:-none}
