/** The stale request of a paused node, or the read by which it has fenced itself, beside a request of its successor. */
import { bodyOf, clipped } from '../../../../../core/evidence/excerpts.ts';
import type { StaleWriteExample, Values } from '../../../../../core/evidence/proof-examples.ts';
import { type TakeoverFacts, wasStopped } from '../../../../../core/evidence/takeover.ts';
import { namesCredential } from '../../../../../core/secrets/index.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { type Exchange, shown } from './exchanges.ts';

/** These differ between any two requests. */
const incidental = /^(?:host|date|connection|content-length)$|trace|span|request-?id|correlation|baggage|^x-b3/;
const differencesMax = 4;
/** Not the refusal of a connection, nor a part of the name of a class. */
const refusalWords = [/stale/i, /fenc/i, /\breject/i, /(?<!connection )\brefus/i];

type Requests = Pick<StaleWriteExample, 'stale' | 'successor'>;

/**
 * `logs`: by node, what it has printed since just before the pause ended. `statement`: that of the sender's check,
 * without values.
 */
export function staleWriteIn(
  exchanges: readonly Exchange[],
  facts: TakeoverFacts,
  logs: ReadonlyMap<string, string>,
  statement?: string,
): StaleWriteExample | undefined {
  const { node, staleWrite, successor, pausedAt, resumedAt } = facts;
  const { fate, check } = staleWrite;
  const requests = check === undefined ? twinsIn(exchanges, facts) : checkIn(exchanges, facts, check, statement);
  if (requests === undefined || successor?.how !== 'took over') return undefined;
  const isRefused = wasStopped(fate) || check !== undefined;
  const [ofReceiver, ofSender] = [fate === 'refused' ? [requests.stale.to] : [], fate === 'shut out' ? [] : [node]];
  const [logged] = (isRefused ? [...ofReceiver, ...ofSender] : []).flatMap((loggedBy) => {
    const logLine = lineOfRefusalIn(logs.get(loggedBy) ?? '');
    return logLine === undefined ? [] : { logLine, loggedBy };
  });
  return {
    is: 'stale write',
    ...requests,
    pausedMs: Math.round(msOf(resumedAt - pausedAt)),
    isRefused,
    fate,
    ...logged,
  };
}

function twinsIn(exchanges: readonly Exchange[], { staleWrite, successor }: TakeoverFacts): Requests | undefined {
  const stale = exchanges.find(({ record }) => record.receivedAt === staleWrite.request?.at);
  if (stale === undefined) return undefined;
  const isTwin = ({ record }: Exchange): boolean =>
    record.from === successor?.node && record.name === stale.record.name && record.shape === stale.record.shape;
  const differences = (other: Exchange): number => Object.keys(unlike(other, stale)).length;
  // The successor may have sent that request for several steps, or for the customer's next order.
  const [twin] = exchanges.filter(isTwin).sort((a, b) => differences(a) - differences(b));
  return (
    twin && {
      stale: { ...shown(stale), differing: firstOf(unlike(stale, twin)) },
      successor: { ...shown(twin), differing: firstOf(unlike(twin, stale)) },
    }
  );
}

function checkIn(
  exchanges: readonly Exchange[],
  { node, successor }: TakeoverFacts,
  { name, to }: TakeoverFacts['held'],
  statement = name,
): Requests | undefined {
  const write = exchanges.find(({ record }) => record.receivedAt === successor?.request.at);
  return (
    write && {
      stale: { from: node, to, name: statement, response: 'done', differing: {} },
      successor: { ...shown(write), differing: {} },
    }
  );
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

/** Without the time, the thread and the logger, which may fill a whole line. */
function lineOfRefusalIn(log: string): string | undefined {
  const scoreOf = (line: string): number => refusalWords.filter((word) => word.test(line)).length;
  const [best = ''] = log.split('\n').sort((a, b) => scoreOf(b) - scoreOf(a));
  const message = best.replace(/^\d\S*[ T]\d\d:\S+ .*? [:-] /, '');
  return scoreOf(best) > 0 ? clipped((scoreOf(message) > 0 ? message : best).trim()) : undefined;
}
