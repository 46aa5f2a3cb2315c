/**
 * Writes what the stand-in really responds as TypeScript, and lets the compiler hold it to the types of Stripe's SDK.
 */
import path from 'node:path';
import Stripe from 'stripe';
import ts from 'typescript';
import { expect, it } from 'vitest';
import { openStandIn } from '../test-support/open.ts';
import { stripeStandIn } from './index.ts';

function problemsIn(source: string): readonly string[] {
  const file = path.join(import.meta.dirname, 'responses.ts');
  const options = { strict: true, module: ts.ModuleKind.NodeNext, types: [] };
  const host = ts.createCompilerHost(options);
  host.readFile = (name) => (name === file ? source : ts.sys.readFile(name));
  const program = ts.createProgram([file], options, host);
  return program
    .getSemanticDiagnostics(program.getSourceFile(file))
    .map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, '\n').replace(/'Mutable<.*?'/g, '…'));
}

it('has all the fields that the SDK promises, with their types', { timeout: 120_000 }, async () => {
  const { host, port, url } = await openStandIn('stripe.example', stripeStandIn());
  const stripe = new Stripe('sk_test_1', { host, port, protocol: 'http', telemetry: false });
  const { id: customer } = await stripe.customers.create({ email: 'ann@mail.example' });
  for (const mode of ['subscription', 'payment', 'setup'] as const) {
    const line_items = mode === 'setup' ? [] : [{ price: `price_${mode}`, quantity: 1 }];
    const { id } = await stripe.checkout.sessions.create({ mode, customer, line_items });
    await fetch(`${url}/pay/${id}`, { method: 'POST' });
  }
  const charges = await stripe.charges.list();
  const responses = {
    Account: { data: [await stripe.rawRequest('GET', '/v1/account')] },
    'BillingPortal.Session': { data: [await stripe.billingPortal.sessions.create({ customer })] },
    Charge: charges,
    'Checkout.Session': await stripe.checkout.sessions.list({ expand: ['data.line_items'] }),
    Customer: await stripe.customers.list(),
    Invoice: await stripe.invoices.list(),
    PaymentIntent: await stripe.paymentIntents.list(),
    PaymentMethod: await stripe.paymentMethods.list(),
    Price: await stripe.prices.list(),
    Product: await stripe.products.list(),
    Refund: { data: [await stripe.refunds.create({ charge: charges.data[0]?.id ?? '' })] },
    SetupIntent: await stripe.setupIntents.list(),
    Subscription: await stripe.subscriptions.list(),
  };
  const lines = Object.entries(responses).flatMap(([type, { data }]) => {
    expect(data, type).not.toEqual([]);
    // The SDK makes objects of decimals, which have no literal.
    const literals = data.map((one) => JSON.stringify(one, (key, value) => (key.endsWith('_decimal') ? null : value)));
    return literals.map((literal) => `{ const one = exactly(${literal}); one satisfies Stripe.${type}; }`);
  });
  // Through a variable, the fields of earlier versions of the API are no error.
  const head = `import type Stripe from 'stripe';
    type Mutable<T> = { -readonly [Key in keyof T]: Mutable<T[Key]> };
    declare function exactly<const T>(value: T): Mutable<T>;`;
  expect([...new Set(problemsIn([head, ...lines].join('\n')))]).toEqual([]);
});
