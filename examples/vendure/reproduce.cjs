// Starts Vendure with only its own plugins and its dummy payment handler, and sends plain requests to it.
// reproduce.sh provides the database.
const { fork } = require('node:child_process');
const { once } = require('node:events');
const { setTimeout: sleep } = require('node:timers/promises');
const { Pool } = require('pg');

const { PORT, PGHOST, PGPORT, PGUSER, PGDATABASE } = process.env;
const tries = 10;

async function serve() {
  const V = require('@vendure/core');
  await V.bootstrap({
    apiOptions: { hostname: '127.0.0.1', port: Number(PORT) },
    authOptions: { tokenMethod: 'bearer', superadminCredentials: { identifier: 'superadmin', password: 'test-only' } },
    dbConnectionOptions: {
      type: 'postgres',
      host: PGHOST,
      port: Number(PGPORT),
      username: PGUSER,
      database: PGDATABASE,
    },
    paymentOptions: { paymentMethodHandlers: [V.dummyPaymentHandler] },
    logger: new V.DefaultLogger({ level: V.LogLevel.Error }),
    plugins: [
      V.DefaultJobQueuePlugin.init({ useDatabaseForBuffer: true }),
      V.DefaultSearchPlugin.init({ indexStockStatus: true }),
    ],
  });
  process.on('disconnect', () => process.exit());
  process.send('ready');
}

const steps = {
  item: () => 'addItemToOrder(productVariantId: 1, quantity: 1)',
  customer: (email) => `setCustomerForOrder(input: { emailAddress: "${email}", firstName: "Ann", lastName: "Lee" })`,
  address: () => 'setOrderShippingAddress(input: { streetLine1: "Main St 1", countryCode: "DE" })',
  shipping: () => 'setOrderShippingMethod(shippingMethodId: [1])',
  arrange: () => 'transitionOrderToState(state: "ArrangingPayment")',
  pay: () => 'addPaymentToOrder(input: { method: "card", metadata: {} })',
};

/** A new guest, who has made all steps before `next`. */
async function guestBefore(next) {
  const guest = { email: `${crypto.randomUUID()}@shop.example` };
  const headers = { 'content-type': 'application/json' };
  guest.send = async (step) => {
    const body = JSON.stringify({
      query: `mutation { result: ${steps[step](guest.email)} { __typename ... on Order { id } } }`,
    });
    const response = await fetch(`http://127.0.0.1:${PORT}/shop-api`, { method: 'POST', headers, body });
    headers.authorization ??= `Bearer ${response.headers.get('vendure-auth-token')}`;
    const result = (await response.json()).data?.result;
    guest.order ??= result?.id;
    return result?.__typename;
  };
  for (const step of Object.keys(steps)) {
    if (step === next) break;
    if ((await guest.send(step)) !== 'Order') throw new Error(`Vendure refused the step ${step}.`);
  }
  return guest;
}

const atOnce = (...requests) => Promise.all(requests.map((request) => request()));
async function inTurn(...requests) {
  for (const request of requests) await request();
}

async function main() {
  const db = new Pool();
  const count = async (rows, ...values) => (await db.query(`select 1 from ${rows}`, values)).rowCount;
  const handler = { code: 'dummy-payment-handler', args: [{ name: 'automaticSettle', value: 'true' }] };
  await db.query('update payment_method set handler = $1', [JSON.stringify(handler)]);
  const server = fork(__filename, ['serve']);
  const exited = once(server, 'exit');
  await Promise.race([once(server, 'message'), exited]);

  const twice = (step, rows) => async (send) => {
    const guest = await guestBefore(step);
    const before = await count(rows);
    await send(
      () => guest.send(step),
      () => guest.send(step),
    );
    return (await count(rows)) - before > 1;
  };
  const races = {
    'two settled payments': twice('pay', `payment where state = 'Settled'`),
    'two customers with one email address': twice('customer', 'customer'),
    'two shipping lines': twice('shipping', 'shipping_line'),
    'an added item lost': async (send) => {
      const guest = await guestBefore('customer');
      await send(
        () => guest.send('item'),
        () => guest.send('item'),
      );
      return (await count('order_line where "orderId" = $1 and quantity = 2', guest.order)) > 0;
    },
    'the last item sold twice': async (send) => {
      await db.query('update stock_level set "stockOnHand" = "stockAllocated" + 1');
      const guests = [await guestBefore('arrange'), await guestBefore('arrange')];
      await send(
        ...guests.map(
          ({ send }) =>
            () =>
              inTurn(
                () => send('arrange'),
                () => send('pay'),
              ),
        ),
      );
      const paid = await count(
        `"order" where state = 'PaymentSettled' and id = any($1)`,
        guests.map(({ order }) => order),
      );
      await db.query('update stock_level set "stockOnHand" = 100000');
      return paid > 1;
    },
  };
  for (const [harm, race] of Object.entries(races))
    for (const [how, send] of [
      ['one after the other', inTurn],
      ['at once', atOnce],
    ]) {
      let seen = 0;
      for (let i = 0; i < tries; i++) if (await race(send)) seen++;
      console.log(`${harm}, ${how}: ${seen} of ${tries}`);
    }
  for (const table of ['payment', 'shipping_line'])
    console.log(`rows of ${table} that belong to no order: ${await count(`${table} where "orderId" is null`)}`);

  // The lock only holds the INSERT still, so that PostgreSQL can end its connection at that moment.
  const guest = await guestBefore('pay');
  const lock = await db.connect();
  await lock.query('begin; lock table job_record');
  console.log(`the payment before the lost connection: ${await guest.send('pay')}`);
  const waiting = `pg_stat_activity where wait_event_type = 'Lock' and query like 'INSERT INTO "job_record"%'`;
  for (let i = 0; i < 100 && (await count(waiting)) === 0; i++) await sleep(50);
  await db.query(`select pg_terminate_backend(pid) from ${waiting}`);
  lock.release(true);
  const [code] = await Promise.race([exited, sleep(5000, [])]);
  console.log(code === undefined ? 'the server still runs' : `the server exited with code ${code}`);
  process.exit();
}

void (process.argv[2] === 'serve' ? serve() : main());
