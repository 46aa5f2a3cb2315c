/** The stale request of a paused node beside that of its successor. */
import type { StaleWriteExample, Values } from '../../../../../core/evidence/proof-examples.ts';
import type { TakeoverFacts } from '../../../../../core/evidence/takeover.ts';
import { namesCredential } from '../../../../../core/secrets/index.ts';
import { defined } from '../../../../../core/util/defined.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { bodyOf, clipped, type Exchange, shown } from './exchanges.ts';

/** These differ between any two requests. */
const incidental = /^(?:host|date|connection|content-length)$|trace|span|request-?id|correlation|baggage|^x-b3/;
const differencesMax = 4;
const refusalWords = ['stale', 'fenc', 'reject', 'refus'];

/** `log`: what the receiver has printed during the attempt. */
export function staleWriteIn(
  exchanges: readonly Exchange[],
  { staleWrite, successor, pausedAt, resumedAt }: TakeoverFacts,
  log: string,
): StaleWriteExample | undefined {
  const stale = exchanges.find(({ record }) => record.receivedAt === staleWrite.request?.at);
  const isTwin = ({ record }: Exchange): boolean =>
    record.from === successor?.node && record.name === stale?.record.name && record.shape === stale?.record.shape;
  const differences = (other: Exchange): number => Object.keys(stale ? unlike(other, stale) : {}).length;
  // The successor may have sent that request for several steps, or for the customer's next order.
  const [twin] = exchanges.filter(isTwin).sort((a, b) => differences(a) - differences(b));
  if (stale === undefined || twin === undefined || successor?.how !== 'took over') return undefined;
  const isRefused = ['refused', 'matched no row'].includes(staleWrite.fate);
  return {
    is: 'stale write',
    stale: { ...shown(stale), differing: firstOf(unlike(stale, twin)) },
    successor: { ...shown(twin), differing: firstOf(unlike(twin, stale)) },
    pausedMs: Math.round(msOf(resumedAt - pausedAt)),
    isRefused,
    ...defined({ logLine: isRefused ? lineOfRefusalIn(log) : undefined }),
  };
}

const firstOf = (values: Values): Values => Object.fromEntries(Object.entries(values).slice(0, differencesMax));

function unlike(one: Exchange, other: Exchange): Values {
  const others = valuesOf(other);
  const differing = [...valuesOf(one)].filter(([name, value]) => others.get(name) !== value);
  // A fencing token is a number.
  const safe = (name: string, value: string): string => (namesCredential(name) && !/^\d+$/.test(value) ? '***' : value);
  return Object.fromEntries(differing.map(([name, value]) => [name, clipped(safe(name, value))]));
}

function valuesOf({ view, sent }: Exchange): ReadonlyMap<string, string> {
  if (view.protocol !== 'http1') {
    // The parameters of a statement have no names, and may be secrets, so only numbers are shown. They count from the
    // end, because only the first use of a prepared statement begins with its text.
    const numbers = sent.match(/(?<![\w$.:-])\d{1,19}(?![\d.:a-z-])/g) ?? [];
    return new Map(numbers.toReversed().map((number, at) => [`number ${at + 1} from the end`, number]));
  }
  const headers = Object.entries(view.headers).filter(([name]) => !incidental.test(name));
  return new Map([...headers, ...fieldsOf(bodyOf(sent))]);
}

function fieldsOf(body: string): readonly (readonly [string, string])[] {
  try {
    return Object.entries(JSON.parse(body) ?? {}).map(([name, value]) => [
      name,
      typeof value === 'string' ? value : JSON.stringify(value),
    ]);
  } catch {
    return body.includes('=') ? [...new URLSearchParams(body)] : [];
  }
}

function lineOfRefusalIn(log: string): string | undefined {
  const scoreOf = (line: string): number => refusalWords.filter((word) => line.toLowerCase().includes(word)).length;
  const [best = ''] = log.split('\n').sort((a, b) => scoreOf(b) - scoreOf(a));
  return scoreOf(best) > 0 ? clipped(best.trim()) : undefined;
}
