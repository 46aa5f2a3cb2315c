/** Names and direct URLs of the running nodes. Only for probes: requests to these URLs are not recorded as evidence. */
export type Addresses = ReadonlyMap<string, string>;
