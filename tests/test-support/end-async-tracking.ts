/** Once a stand-in has handled a call, Node.js tracks every promise of the process, which slows all later files. */
import { afterAll } from 'vitest';
import { strayErrors } from '../../harness/system/stand-ins/stray-errors.ts';

afterAll(() => strayErrors.disable());
