/** Properties of `fast-check` draw their cases from the same seed as all other random tests. */
import * as fc from 'fast-check';
import { firstSeed } from './cases.ts';

fc.configureGlobal({ seed: firstSeed });
