const Redis = require('ioredis');
const { forEver, handle, serve } = require('../common/shop.cjs');

const redis = new Redis('redis://broker').on('error', console.error);
/** Redis has no default for this. */
const leaseMs = 60_000;

async function worker() {
  const me = crypto.randomUUID();
  await redis.xgroup('CREATE', 'invoices', 'workers', '0', 'MKSTREAM').catch(() => undefined);
  await forEver(async () => {
    const [, abandoned] = await redis.xautoclaim('invoices', 'workers', me, leaseMs, '0', 'COUNT', 10);
    const fresh = await redis.xreadgroup('GROUP', 'workers', me, 'COUNT', 1, 'BLOCK', 1000, 'STREAMS', 'invoices', '>');
    for (const [id, [, job]] of [...abandoned, ...(fresh?.[0][1] ?? [])])
      await handle(job, () => redis.xack('invoices', 'workers', id));
  });
}

if (process.argv[2] === 'api') serve((job) => redis.xadd('invoices', '*', 'job', JSON.stringify(job)));
else void worker();
