-- Makes a tenure the only one that writes. KEYS: head. ARGV: tenure, in hexadecimal digits of fixed length.
local at = redis.call('HGET', KEYS[1], 'tenure')
if at == ARGV[1] then return 'OK' end -- the answer to an earlier attempt was lost
if at and at > ARGV[1] then return redis.error_reply('TAKEN by ' .. at) end
redis.call('HSET', KEYS[1], 'tenure', ARGV[1], 'n', 0)
return 'OK'
