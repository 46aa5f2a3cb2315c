const { Queue, Worker } = require('bullmq');
const { serve, writeInvoice } = require('../common/shop.cjs');

const connection = { host: 'broker' };

if (process.argv[2] === 'api') {
  const queue = new Queue('invoices', { connection }).on('error', console.error);
  // By default, a job that fails is never tried again.
  serve((job) => queue.add('invoice', job, { attempts: 10, backoff: { type: 'exponential', delay: 2000 } }));
} else {
  new Worker('invoices', ({ data }) => writeInvoice(data), { connection }).on('error', console.error);
}
