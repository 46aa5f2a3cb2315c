/** The first message of TLS, which is not encrypted (RFC 8446, section 4.1.2). */

const recordHeadBytes = 5;
const handshake = 0x16;
const major = 3;
const clientHello = 1;
const serverNameExtension = 0;
const alpnExtension = 16;
/** The heads of the record and of the message, the version and the random bytes. */
const sessionIdAt = recordHeadBytes + 4 + 2 + 32;

/** What the caller asks for. The proxy asks the callee for the same. */
export interface Wishes {
  readonly serverName?: string;
  readonly alpn: readonly string[];
}

/** `undefined`: more bytes are needed. A minor version of 0 is rather a part of another protocol's length. */
export function beginsTls(bytes: Buffer): boolean | undefined {
  if ((bytes[0] ?? handshake) !== handshake || (bytes[1] ?? major) !== major || bytes[2] === 0) return false;
  return bytes.length > recordHeadBytes ? bytes[recordHeadBytes] === clientHello : undefined;
}

/** `undefined` until the first record is complete. To reject a malformed one is left to the TLS library. */
export function wishesIn(bytes: Buffer): Wishes | undefined {
  if (bytes.length < recordHeadBytes || bytes.length < recordHeadBytes + bytes.readUInt16BE(3)) return undefined;
  const [, afterSessionId] = vector(bytes.subarray(sessionIdAt, recordHeadBytes + bytes.readUInt16BE(3)), 1);
  const [, afterCiphers] = vector(afterSessionId, 2);
  const [, afterCompressions] = vector(afterCiphers, 1);
  const extensions = new Map<number, Buffer>();
  for (let [rest] = vector(afterCompressions, 2); rest.length >= 4;) {
    const [content, after] = vector(rest.subarray(2), 2);
    extensions.set(rest.readUInt16BE(0), vector(content, 2)[0]);
    rest = after;
  }
  const alpn: string[] = [];
  for (let rest = extensions.get(alpnExtension); rest !== undefined && rest.length > 0;) {
    const [name, after] = vector(rest, 1);
    alpn.push(name.toString('latin1'));
    rest = after;
  }
  const names = extensions.get(serverNameExtension);
  const serverName = names === undefined ? '' : vector(names.subarray(1), 2)[0].toString('latin1');
  return { alpn: alpn.filter(isText), ...(isText(serverName) ? { serverName } : {}) };
}

function isText(name: string): boolean {
  return /^[!-~]{1,255}$/.test(name);
}

/** The content of a field that begins with its length, and what follows it. Both are cut off where the bytes end. */
function vector(bytes: Buffer, lengthBytes: 1 | 2): readonly [Buffer, Buffer] {
  const end = lengthBytes + (bytes.length < lengthBytes ? 0 : bytes.readUIntBE(0, lengthBytes));
  return [bytes.subarray(lengthBytes, end), bytes.subarray(end)];
}
