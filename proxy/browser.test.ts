import { expect, it } from 'vitest';
import { answerToForm, loadedAs } from './browser.ts';

it.each([
  ['GET', 'image', 'asset'],
  ['GET', 'script', 'asset'],
  ['OPTIONS', 'empty', 'asset'],
  ['GET', 'empty', 'data'],
  ['POST', 'report', 'data'],
  ['POST', 'document', 'page'],
  ['GET', undefined, undefined],
])('takes %s for %s as %s', (method, destination, expected) =>
  expect(loadedAs(method, { 'sec-fetch-dest': destination })).toBe(expected),
);

it.each([
  [302, '/orders/17/thanks?session=a', '', 'redirect to /orders/:id/thanks'],
  [303, 'https://shop.example/basket/', '', 'redirect to /basket/'],
  [200, undefined, '<title>Shop</title><h1 class="a">Order <b>10017</b>\n is placed</h1>', 'page "Order * is placed"'],
  [200, undefined, '<TITLE>Order XPFEP failed</TITLE><h1></h1>', 'page "Order * failed"'],
  [200, undefined, 'thanks', 'page'],
])('reads the answer to a form: %i %s %s', (status, location, html, result) =>
  expect(answerToForm(status, { location }, html)).toEqual({ outcome: 'ok', result }),
);
