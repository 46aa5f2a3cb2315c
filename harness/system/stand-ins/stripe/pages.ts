/** Stripe's own pages. Their ids, labels and placeholders are those by which browser tests find the real fields. */
import type { Call, Item, Operation, Operations } from './account.ts';
import { complete, detailsOf, nextUrlOf, pay } from './checkout.ts';
import { StripeError, textOf } from './params.ts';

const escaped = (text: string): string => text.replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);

/** The empty icon keeps a browser from asking for one. */
const page = (title: string, body: string, status = 200): Response =>
  new Response(
    `<!doctype html><html lang="en"><title>${title}</title><link rel="icon" href="data:,"><h1>${title}</h1>${body}`,
    { status, headers: { 'content-type': 'text/html; charset=utf-8' } },
  );

const redirect = (location: string): Response => new Response(null, { status: 303, headers: { location } });
const link = (url: string | null, text: string): string => (url ? `<a href="${escaped(url)}">${text}</a>` : '');

const fields = [
  ['email', 'Email', 'email@example.com'],
  ['cardNumber', 'Card number', '1234 1234 1234 1234'],
  ['cardExpiry', 'Expiration', 'MM / YY'],
  ['cardCvc', 'CVC', 'CVC'],
  ['billingName', 'Cardholder name', 'Full name on card'],
  ['billingAddressLine1', 'Address line 1', 'Address line 1'],
  ['billingLocality', 'City', 'City'],
  ['billingPostalCode', 'ZIP', 'ZIP'],
  ['phoneNumber', 'Phone number', '(201) 555-0123'],
];

function countryOptions(): string {
  const names = new Intl.DisplayNames('en', { type: 'region', fallback: 'none' });
  const letters = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ'.split('');
  const codes = new Set(['US', ...letters.flatMap((first) => letters.map((second) => first + second))]);
  return [...codes]
    .map((code) => (names.of(code) ? `<option value="${code}">${names.of(code)}</option>` : ''))
    .join('');
}

function form({ params }: Call, session: Item, error?: StripeError): Response {
  const { lines, terms } = detailsOf(session);
  const { mode, currency, amount_total: amount } = session;
  const money = new Intl.NumberFormat('en-US', { style: 'currency', currency: currency ?? 'usd' });
  const ofSubscription = terms.trial_end === null ? 'Subscribe' : 'Start trial';
  const action = mode === 'subscription' ? ofSubscription : mode === 'setup' ? 'Save' : 'Pay';
  const inputs = fields.map(([id = '', label, placeholder]) => {
    const input = `<input id="${id}" name="${id}" placeholder="${placeholder}" value="${escaped(textOf(params[id]) ?? '')}">`;
    return `<p><label for="${id}">${label}</label> ${input}`;
  });
  const body = `${link(session['cancel_url'], 'Back')}
<p data-testid="product-summary-name">${escaped(lines.map((line) => line['description']).join(', '))}
<p data-testid="product-summary-total-amount">${money.format(amount / 10 ** (money.resolvedOptions().maximumFractionDigits ?? 2))}
<form method="post" class="PaymentForm-form">
<div data-testid="card-accordion-item"><button type="button" data-testid="card-accordion-item-button">Card</button></div>
${inputs.join('\n')}
<p><select id="billingCountry" name="billingCountry" aria-label="Country or region">${countryOptions()}</select>
<p><label><input type="checkbox" id="enableStripePass" name="enableStripePass"> Save my information</label>
${error === undefined ? '' : `<p role="alert">${escaped(error.message)}`}
<p><button type="submit" class="SubmitButton" data-testid="hosted-payment-submit-button">${action}</button>
</form>`;
  return page('Checkout', body, error?.status);
}

const sessionOf = ({ account, id }: Call): Item => account.get('checkout.session', id);

const submit: Operation = (call) => {
  if (call.params['cardNumber'] === undefined) return pay(call);
  try {
    const card = textOf(call.params['cardNumber'])?.replace(/\D/g, '') ?? '';
    if (card.length < 13 && detailsOf(sessionOf(call)).needsCard)
      throw new StripeError(400, 'Your card number is incomplete.');
    complete(call, sessionOf(call), card);
    return redirect(`${call.id}/done`);
  } catch (error) {
    if (!(error instanceof StripeError)) throw error;
    return form(call, sessionOf(call), error);
  }
};

/** Stripe, too, lets the application answer its events before it sends the customer back. */
const sendBack: Operation = async (call) => {
  const url = nextUrlOf(sessionOf(call));
  await call.untilDelivered();
  return url === undefined ? page('Thank you', '') : redirect(new URL(url).href);
};

const portal: Operation = ({ account, id }) =>
  page('Billing', link(account.get('billing_portal.session', id)['return_url'], 'Return'));

const checkoutAt = (site: string): Operations => ({
  [`GET ${site}/pay/:id`]: (call) => form(call, sessionOf(call)),
  [`POST ${site}/pay/:id`]: submit,
  [`GET ${site}/pay/:id/done`]: sendBack,
});

export const pages: Operations = {
  ...checkoutAt(''),
  ...checkoutAt('/checkout.stripe.com/c'),
  'GET /session/:id': portal,
  'GET /billing.stripe.com/p/session/:id': portal,
};
