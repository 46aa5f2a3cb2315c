// Converts the list price into the customer's currency.
import { get, retry, serve } from './http.mjs';

serve(async () => {
  const { rate } = await retry(() => get('http://rates:8080/rate'));
  return { cents: Math.round(1000 * rate) };
});
