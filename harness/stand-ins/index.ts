/** Stand-ins: small servers in place of outside services, which record their calls. */
export { withoutCredentials } from './credentials.ts';
export { isOutsideName } from './definition.ts';
export { type StartedStandIns, startStandIns } from './start.ts';
