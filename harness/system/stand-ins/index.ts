/** Stand-ins: small servers in place of outside services, which record their calls. */

export { type AwaitedWebhooks, awaitedWebhooks, variablesIn } from './awaited-webhooks.ts';
export { isOutsideName } from './definition.ts';
export { providerAt } from './providers/index.ts';
export { type StartedStandIns, startStandIns } from './start.ts';
export { trustInPython } from './stripe/python.ts';
