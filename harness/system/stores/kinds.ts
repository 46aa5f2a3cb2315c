/** The kinds of stores that the harness can read. */
import type { StoreKind } from './kind.ts';
import { mongodb } from './mongodb/index.ts';
import { mysql } from './mysql/index.ts';
import { postgres } from './postgres/index.ts';
import { redis } from './redis/index.ts';

export const storeKinds: readonly StoreKind[] = [postgres, mysql, redis, mongodb];
