/** Queues in Redis keep the time of a job as its score in a sorted set. A lock is a key that expires. */
import type { StoreReader } from '../state.ts';
import { dayMs, hourMs } from '../times.ts';
import type { Keyspace } from './save.ts';

/** Teams with long jobs raise the time-out after which one is delivered again to hours or days. */
export const overdueMs = 30 * dayMs;

/** An exponential back-off comes to years within 27 tries. */
const aheadMsMax = 3650 * dayMs;

/**
 * One script, so that a score which a worker renews meanwhile stays. Scores are seconds or milliseconds. BullMQ shifts
 * its milliseconds by 12 bits, and its workers sleep until its marker has a member. The script returns how many
 * milliseconds of its wait the job has skipped, but at least 1.
 */
const setBack = `
  if redis.call('type', KEYS[1]).ok ~= 'zset' then return 0 end
  local score = tonumber(redis.call('zscore', KEYS[1], ARGV[1]) or 0)
  local ofBullMq = string.match(KEYS[1], '^(bull:.+:)delayed$')
  for _, unitMs in ipairs(ofBullMq and { 1 / 4096 } or { 1, 1000 }) do
    local aheadMs = score * unitMs - ARGV[2]
    if aheadMs > -${hourMs} and aheadMs < ${aheadMsMax} then
      redis.call('zincrby', KEYS[1], -math.floor((${overdueMs} + math.max(0, aheadMs)) / unitMs), ARGV[1])
      if ofBullMq then redis.call('zadd', ofBullMq .. 'marker', 0, '0') end
      return math.max(1, aheadMs)
    end
  end
  return 0`;

const expire = `return redis.call('pttl', KEYS[1]) > 0 and redis.call('pexpire', KEYS[1], 1) or 0`;

const shorten = `
  local life = redis.call('pttl', KEYS[1])
  return life > 0 and redis.call('pexpire', KEYS[1], math.max(1, life - ARGV[1])) or 0`;

/** Takes the member or the field, the old time and the new one. A string keeps its time to live. */
const replace = `
  local kind, place, from, to = redis.call('type', KEYS[1]).ok, ARGV[1], ARGV[2], ARGV[3]
  local function isOld(value) return value == from or (tonumber(from) and tonumber(value or '') == tonumber(from)) end
  if kind == 'zset' and isOld(redis.call('zscore', KEYS[1], place)) then redis.call('zadd', KEYS[1], to, place)
  elseif kind == 'hash' and isOld(redis.call('hget', KEYS[1], place)) then redis.call('hset', KEYS[1], place, to)
  elseif kind == 'string' and isOld(redis.call('get', KEYS[1])) then
    local life = redis.call('pttl', KEYS[1])
    redis.call('set', KEYS[1], to)
    if life > 0 then redis.call('pexpire', KEYS[1], life) end
  else return 0 end
  return 1`;

export async function ageJobs(
  store: string,
  { clientOf }: Keyspace,
  rows: Parameters<StoreReader['age']>[0],
): Promise<number> {
  let [count, skippedMs] = [0, 0];
  const keysLast = rows.toSorted((a, b) => Number(a.keepsPace === true) - Number(b.keepsPace === true));
  for (const { table, key, isJob, isLock, keepsPace, cell } of keysLast) {
    const [, database = '', name, member] = /^(\d+) (\S+)(?: (.+) 1)?$/s.exec(key) ?? [];
    if (name === undefined || !table.startsWith(`${store}/`)) continue;
    const run = async (script: string, ...values: (string | number)[]): Promise<number> =>
      Number(await (await clientOf(database)).eval(script, 1, name, ...values));
    if (cell !== undefined) count += await run(replace, member ?? cell.column, cell.from, cell.to);
    else if (isLock) count += await run(expire);
    else if (keepsPace && skippedMs > 0) await run(shorten, skippedMs);
    else if (isJob && member !== undefined) {
      const ms = await run(setBack, member, Date.now());
      count += Math.min(1, ms);
      skippedMs = Math.max(skippedMs, ms);
    }
  }
  return count;
}
