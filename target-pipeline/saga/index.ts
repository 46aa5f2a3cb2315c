/**
 * The order saga: its record and state machine, the requests it sends to other services, and the orchestrator that
 * executes it.
 */
export {
  type CallResult,
  type ClassifyCall,
  classifyCall,
  createEffects,
  type StepOutcome,
  type Verb,
} from './effects.ts';
export { Orchestrator, orderKey } from './orchestrator.ts';
export {
  isOpen,
  isTerminal,
  newOrder,
  type OrderRecord,
  type OrderRequest,
  type OrderStatus,
  transition,
  wasConfirmed,
} from './order-record.ts';
export { type Compensate, type FindUnfinished, type MakeTransition, type SagaRules, sagaRules } from './rules.ts';
export { lowWaterMarkHeader, ticketHeader } from './tickets.ts';
