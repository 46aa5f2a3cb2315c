/**
 * The bytes are not what HTTP/2 allows, or exceed a limit of this reader. It can't know then where the next message
 * begins.
 */
export class Malformed extends Error {}
