/** A system may send a stand-in the real keys from its `.env`, and the directory of a run gets shared. */
import type { StandInCall } from '../../core/contracts/stand-ins.ts';

const mask = '***';
const secretWords = /auth(?!or(?!i))|cookie|secret|passw|token|credential|signature|assertion|key$|^(?:pass|pwd|sig)$/i;
const isSecret = (name: string): boolean => secretWords.test(name) && !/idempoten/i.test(name);

/** Each finds a name, what stands between it and its value, and the value: in forms, JSON, XML and multipart bodies. */
const fields = [
  /(?<=^|[?&])([\w.%[\]-]{1,80})(=)[^&"\s]*/g,
  /(?<=")([\w.-]{1,80})("\s*:\s*")[^"\\]*(?:\\.[^"\\]*){0,10000}/g,
  /(?<=<)([\w.:-]{1,80})(>)[^<]+/g,
  /(?<=name=")([\w.-]{1,80})("\r\n\r\n)[^\r]*/g,
];

function maskFields(text: string): string {
  const masked = (whole: string, name: string, between: string): string =>
    isSecret(name) ? name + between + mask : whole;
  return fields.reduce((rest, field) => rest.replace(field, masked), text);
}

/** Masks the values of headers, query parameters and fields whose names suggest a credential. */
export function withoutCredentials(call: StandInCall): StandInCall {
  const headers = Object.entries(call.headers).map(([name, value]) => [name, isSecret(name) ? mask : value] as const);
  return {
    ...call,
    path: maskFields(call.path),
    headers: Object.fromEntries(headers),
    body: maskFields(call.body),
    responseBody: maskFields(call.responseBody),
  };
}
