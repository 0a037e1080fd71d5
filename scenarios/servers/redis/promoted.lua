--[[ A manual failover has made this node a primary. It needs a primary with slots, a link to that, and voters. ]]
local all, by, me = ...
local mine = by[me.primary]
if not me.replica then return { ok = 'done' } end
for _, node in ipairs(all) do
  if not node.up then return { ok = 'not possible' } end
end
if not mine or mine.slots == '' or not string.find(redis.call('info', 'replication'), 'link_status:up') then
  return { ok = 'not possible' }
end
return { ok = 'it is still a replica' }
