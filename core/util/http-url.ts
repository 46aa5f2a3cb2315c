/**
 * Returns the URL of a server. An IPv6 address needs brackets there, because its colons would look like the one before
 * the port.
 */
export function httpUrl({ host, port }: { readonly host: string; readonly port: number }): string {
  return `http://${host.includes(':') ? `[${host}]` : host}:${port}`;
}
