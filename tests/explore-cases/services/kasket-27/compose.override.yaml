services:
  redis: { image: "redis:7" }
  api: { depends_on: [redis] }
