/** The Lua scripts of the built-in workloads. None may return an error of its own: `refusals.ts` relies on that. */

export const scripts = {
  cas: "if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end redis.call('set', KEYS[1], ARGV[2]) return 1",
  transfer: `
    if tonumber(redis.call('hget', KEYS[1], ARGV[1])) < tonumber(ARGV[3]) then return 0 end
    redis.call('hincrby', KEYS[1], ARGV[1], '-' .. ARGV[3])
    redis.call('hincrby', KEYS[1], ARGV[2], ARGV[3])
    return 1`,
  // Only the client that gets the lock may raise the token, or an older token would follow a newer one.
  acquire: `
    if redis.call('exists', KEYS[1]) == 1 then return 0 end
    local token = redis.call('incr', KEYS[2])
    redis.call('set', KEYS[1], token, 'NX', 'PX', ARGV[1])
    return token`,
  use: `
    if tonumber(redis.call('get', KEYS[1]) or '0') > tonumber(ARGV[1]) then return 0 end
    redis.call('set', KEYS[1], ARGV[1])
    return 1`,
  release: "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0",
} as const;
