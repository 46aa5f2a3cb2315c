/** Readers of histories of transactions. They fill the columns of `core/history/transactions/`. */

export type { TransactionModel } from '../../history/transactions/table.ts';
export { isTransaction, OperationTransactions } from './from-operations.ts';
export { readTransactions } from './read.ts';
export type { TransactionFormat } from './recognise.ts';
