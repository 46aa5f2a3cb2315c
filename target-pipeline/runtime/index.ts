/**
 * The interface between the services and the outside world, and the format of error responses. There are two
 * implementations: `real.ts` for production and `virtual.ts` for tests. They are not exported here, so that a program
 * loads only the one it imports.
 */
export * from './port.ts';
export * from './problem.ts';
