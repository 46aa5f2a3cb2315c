/**
 * Leader election with leases and fencing tokens. A `Term` is the time in which one node leads under one lease and one
 * token.
 */
export { type ElectionRules, electionRules } from './election-rules.ts';
export { Elector } from './elector.ts';
export { leaseTiming } from './lease.ts';
export { Term } from './term.ts';
