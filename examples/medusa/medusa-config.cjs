// After Medusa's deployment guide: events, workflows and locks in Redis. install.sh seeds without Redis.
const { defineConfig } = require('@medusajs/framework/utils');
const redisUrl = process.env.REDIS_URL;
module.exports = defineConfig({
  projectConfig: {
    databaseUrl: process.env.DATABASE_URL,
    databaseDriverOptions: { connection: { ssl: false } },
    redisUrl,
    workerMode: process.env.MEDUSA_WORKER_MODE,
    http: { storeCors: '', adminCors: '', authCors: '', jwtSecret: 'test-only', cookieSecret: 'test-only' },
  },
  admin: { disable: true },
  modules: redisUrl
    ? [
        { resolve: '@medusajs/medusa/event-bus-redis', options: { redisUrl } },
        { resolve: '@medusajs/medusa/workflow-engine-redis', options: { redis: { redisUrl } } },
        {
          resolve: '@medusajs/medusa/locking',
          options: {
            providers: [
              {
                resolve: '@medusajs/medusa/locking-redis',
                id: 'locking-redis',
                is_default: true,
                options: { redisUrl },
              },
            ],
          },
        },
      ]
    : [],
});
