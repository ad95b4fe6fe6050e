-- Lists the files as of one moment: name, id and size of each. KEYS: names, prefix of the files.
local names, files = redis.call('HGETALL', KEYS[1]), {}
for i = 1, #names, 2 do
  table.insert(files, names[i])
  table.insert(files, names[i + 1])
  table.insert(files, tostring(redis.call('STRLEN', KEYS[2] .. names[i + 1])))
end
return files
