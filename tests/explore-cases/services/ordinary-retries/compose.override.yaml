services:
  api: { depends_on: [redis, pay] }
  redis: { image: "redis:7" }
  pay: { build: ., command: node pay.mjs, expose: [8080], depends_on: [db] }
  post: { build: ., command: node post.mjs, expose: [8080], depends_on: [db] }
