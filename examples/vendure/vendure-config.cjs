// After a fresh `@vendure/create` project, with a payment handler and a mail sender that use HTTP.
const V = require('@vendure/core');
const { StripePlugin } = require('@vendure/payments-plugin/package/stripe');
const post = async (url, body, headers = {}) => {
  const r = await fetch(url, {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...headers },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(3000),
  });
  if (!r.ok) throw new Error(`${url} answered ${r.status}`);
  return r.json();
};
const card = new V.PaymentMethodHandler({
  code: 'card',
  description: [{ languageCode: V.LanguageCode.en, value: 'Card' }],
  args: {},
  // As in the payment guide: an error of the provider becomes Declined. Unlike it, with an idempotency key.
  async createPayment(_ctx, order, amount) {
    try {
      const charge = await post(
        'http://pay.example/charges',
        { order: order.code, amount },
        { 'idempotency-key': order.code },
      );
      return { amount, state: 'Settled', transactionId: charge.id };
    } catch (e) {
      return { amount, state: 'Declined', metadata: { errorMessage: e.message } };
    }
  },
  settlePayment: () => ({ success: true }),
});
// In place of @vendure/email-plugin, and wired like it: event -> job -> worker -> provider.
class MailPlugin {
  constructor(events, jobs) {
    Object.assign(this, { events, jobs });
  }
  async onApplicationBootstrap() {
    const queue = await this.jobs.createQueue({
      name: 'send-email',
      process: (job) => post('http://mail.example/send', job.data),
    });
    this.events.ofType(V.OrderStateTransitionEvent).subscribe(({ toState, order }) => {
      if (toState === 'PaymentSettled')
        queue.add({ subject: `Confirmation of ${order.code}` }, { retries: 5 }).catch((e) => V.Logger.error(e.message));
    });
  }
}
Reflect.defineMetadata('design:paramtypes', [V.EventBus, V.JobQueueService], MailPlugin);
V.VendurePlugin({ imports: [V.PluginCommonModule], compatibility: '^3.0.0' })(MailPlugin);
exports.config = {
  apiOptions: {
    port: +(process.env.PORT ?? 3000),
    hostname: process.env.BIND,
    adminApiPath: 'admin-api',
    shopApiPath: 'shop-api',
  },
  authOptions: {
    tokenMethod: ['bearer', 'cookie'],
    superadminCredentials: { identifier: 'superadmin', password: 'test-only' },
    cookieOptions: { secret: 'test-only' },
  },
  dbConnectionOptions: {
    type: 'postgres',
    synchronize: false,
    host: process.env.DB_HOST,
    port: +(process.env.DB_PORT ?? 5432),
    database: process.env.DB_NAME,
    username: process.env.DB_USERNAME,
    password: process.env.DB_PASSWORD,
  },
  paymentOptions: { paymentMethodHandlers: [card] },
  plugins: [
    V.DefaultSchedulerPlugin.init(),
    V.DefaultJobQueuePlugin.init({ useDatabaseForBuffer: true }),
    V.DefaultSearchPlugin.init({ bufferUpdates: false, indexStockStatus: true }),
    MailPlugin,
    StripePlugin.init({}),
  ],
};
