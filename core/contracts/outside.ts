/** What a driver must know of the world outside the target. */

export interface Outside {
  /** The host names that are to lead to stand-ins. */
  readonly standIns: readonly string[];
  /** A node has looked up a name that neither a node nor a stand-in has, and was refused. */
  onUnknownName(node: string, name: string): void;
  /** A node sets one of the `trustVariables` itself. Its own value stays, since it may need it for its peers. */
  onOwnTrust(node: string, variable: string): void;
}

/** They name a file with trusted authorities: for OpenSSL and Go, for Node.js, for Python's requests, and for curl. */
const trustVariables = ['SSL_CERT_FILE', 'NODE_EXTRA_CA_CERTS', 'REQUESTS_CA_BUNDLE', 'CURL_CA_BUNDLE'] as const;

/** The variables of a node, with those that make it trust the authority in `caFile`. */
export function trusting<Value extends string | null>(
  caFile: string,
  variables: Readonly<Record<string, Value>>,
  onOwn: (variable: string) => void,
): Record<string, Value | string> {
  const all: Record<string, Value | string> = { ...variables };
  for (const name of trustVariables) {
    all[name] = variables[name] || caFile;
    if (all[name] !== caFile) onOwn(name);
  }
  return all;
}
