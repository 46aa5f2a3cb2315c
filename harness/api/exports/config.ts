/** `seamproof/config`: `defineConfig` gives `harness.config.ts` its types. */
export { defineConfig, UsageError, type UserConfig } from '../../config/index.ts';
