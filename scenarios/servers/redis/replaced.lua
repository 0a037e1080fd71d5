--[[ A replica replaces its failed primary, if most primaries can vote, and if its data is young enough for that. ]]
local all, by, me = ...
local timeout, validity = tonumber(ARGV[2]) / 1000, tonumber(ARGV[3])
local mine, owners, voters = by[me.primary], 0, 0
if not mine or mine.up or mine.slots == '' then return { ok = 'holds' } end
for _, node in ipairs(all) do
  if node.slots ~= '' then owners, voters = owners + 1, voters + (node.up and 1 or 0) end
end
local age = tonumber(string.match(redis.call('info', 'replication'), 'link_down_since_seconds:(%S+)') or 0)
local is_too_old = validity > 0 and (age < 0 or age > 10 + timeout * validity)
if 2 * voters <= owners or is_too_old then return { ok = 'holds' } end
return { ok = mine.emptied and 'it has not replaced its emptied primary' or 'it has not replaced its dead primary' }
