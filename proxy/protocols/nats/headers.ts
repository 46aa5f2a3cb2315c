/** The headers of a message: `NATS/1.0`, perhaps a status, and then lines as in HTTP. */
const none = {};

/** By names in lower case. */
export function headersIn(text: string): Readonly<Record<string, string>> {
  if (text === '') return none;
  const entries = text.split('\r\n').flatMap((line, index) => {
    const colon = line.indexOf(':');
    return index === 0 || colon < 1
      ? []
      : [[line.slice(0, colon).toLowerCase(), line.slice(colon + 1).trim()] as const];
  });
  return Object.fromEntries(entries);
}

/** The server's own messages have one: 100 for heartbeats, 404 and 408 for empty pulls, 503 for no responders. */
export function statusIn(text: string): number | undefined {
  const status = text === '' ? undefined : /^NATS\/1\.0 +(\d{3})/.exec(text)?.[1];
  return status === undefined ? undefined : Number(status);
}
