-- One write of a chain. KEYS: head, names, prefix of the files. ARGV: tenure, number of the write, "within" or
-- "beyond" maxmemory, then three for each change: what to do, name or id, data or id.
-- It is done only if head is at (tenure, number); head is at number + 1 then.
local at = redis.call('HMGET', KEYS[1], 'tenure', 'n')
if at[1] and at[1] > ARGV[1] then return redis.error_reply('TAKEN by ' .. at[1]) end
if at[1] ~= ARGV[1] then return redis.error_reply('FELLBACK to an earlier tenure') end
if tonumber(at[2]) > tonumber(ARGV[2]) then return 'OK' end -- the answer to an earlier attempt was lost
if at[2] ~= ARGV[2] then return redis.error_reply('FELLBACK to ' .. at[2]) end
-- A full Redis rejects a script at its first write only, so that comes first. It never rejects a deletion.
if ARGV[3] == 'beyond' then redis.call('HDEL', KEYS[1], 'no such field') end
redis.call('HINCRBY', KEYS[1], 'n', 1)
for i = 4, #ARGV, 3 do
  local what, x, y = ARGV[i], ARGV[i + 1], ARGV[i + 2]
  if what == 'data' then redis.call('APPEND', KEYS[3] .. x, y)
  elseif what == 'name' then redis.call('HSET', KEYS[2], x, y)
  elseif what == 'unname' then redis.call('HDEL', KEYS[2], x)
  else redis.call('UNLINK', KEYS[3] .. x) end
end
return 'OK'
