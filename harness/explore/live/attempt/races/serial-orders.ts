/** What is learned of a race. */
import type { Masks, Order } from '../../../logic/index.ts';

export interface Orders {
  readonly all: readonly Order[];
  /** Those of the journey, and what its second actor adds to them. */
  readonly masks: Masks;
  /** What varies among its serial runs, and is not compared. */
  readonly varying: readonly string[];
  /** The columns in which each new row gets the next number. */
  readonly numbered: ReadonlyMap<string, number>;
  /** What the customer is told before a request that is sent twice. A webhook may come at another step each time. */
  readonly setUp: string;
  /** A check that expects one click says nothing about two. */
  readonly hasCheck: boolean;
}
