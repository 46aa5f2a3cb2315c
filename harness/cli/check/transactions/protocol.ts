/** The messages between the main thread and the one that judges transactions. */
import type { IsolationLevel, IsolationResult } from '../../../../checkers/isolation/index.ts';
import type { TransactionFormat, TransactionModel } from '../../../../core/formats/transactions/index.ts';

export interface TransactionsRequest {
  readonly file: string;
  readonly model: TransactionModel | undefined;
  readonly promised: IsolationLevel | undefined;
  readonly timeMs: number;
}

export interface TransactionsDone {
  readonly kind: 'done';
  readonly format: TransactionFormat;
  readonly result: IsolationResult;
  readonly readMs: number;
  readonly checkMs: number;
}

export type TransactionsMessage =
  | TransactionsDone
  | { readonly kind: 'reading' }
  | { readonly kind: 'checking' }
  | { readonly kind: 'malformed'; readonly line: number; readonly message: string }
  | { readonly kind: 'unreadable'; readonly message: string };
