import { expect, it } from 'vitest';
import { RequestNames } from './codes.ts';

function namesAfter(warmUp: string[], withoutFaults: string[], ids: string[] = []) {
  const names = new RequestNames();
  names.run = 'warm-up';
  for (const name of warmUp) names.steady(name, ids);
  names.run = 'without faults';
  for (const name of withoutFaults) names.steady(name, ids);
  names.run = undefined;
  return names;
}

it('takes a word for an id where the ids have had its length', () => {
  const { steady } = namesAfter(['GET /users/:id'], ['GET /users/:id'], ['a1b2c3d4e5']);
  expect(['GET /users/RxpzQkpOfv', 'GET /users/search'].map((name) => steady(name))).toEqual([
    'GET /users/:id',
    'GET /users/search',
  ]);
});

it('learns ids that never have a digit, and hands them on', () => {
  const later = new RequestNames();
  later.adopt(namesAfter(['GET /carts/qwhzkdmb/items'], ['GET /carts/plmoxbta/items']).lessons);
  expect(later.steady('GET /carts/zzkdiwnv/items')).toBe('GET /carts/:id/items');
});

it('takes no other route for an id, where a fault has sent the customer', () => {
  const { steady } = namesAfter(['GET /orders/confirm'], ['GET /orders/confirm']);
  expect(steady('GET /orders/decline')).toBe('GET /orders/decline');
});

it('finds the ids in the path of a server action', () => {
  const { steady } = namesAfter(['POST /carts/qwhzkdmb (buy)'], ['POST /carts/plmoxbta (buy)']);
  expect(steady('POST /carts/zzkdiwnv (buy)')).toBe('POST /carts/:id (buy)');
});
