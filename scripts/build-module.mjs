// Bundles a module that doesn't ship into `dist/`. Benchmarks that measure code in their own process need this,
// because under jiti each use of an import is a property look-up.
// Try it: npm run build && node scripts/build-module.mjs bench/proxy.ts && node dist/bench/proxy.js
import path from 'node:path';
import { bundleModule } from './bundle-command.mjs';

for (const entry of process.argv.slice(2)) await bundleModule(path.resolve(import.meta.dirname, '..'), entry);
