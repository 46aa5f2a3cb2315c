/** How the order checkers read evidence: operations of customers, steps of sagas, and states of orders. */
export {
  callsAsAsked,
  concernsOrders,
  countOrders,
  firstCallsByOrder,
  itemsOf,
  mayHaveCancelled,
  type OrderCall,
  orderCalls,
  quantitiesBySku,
  showsItems,
  stockMayBeEventual,
} from './calls.ts';
export { type EffectCall, effectCalls, stepName } from './effects.ts';
export { type Holding, Holdings } from './holdings.ts';
export { mayMove, reachable, terminalStatuses } from './states.ts';
