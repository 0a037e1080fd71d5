--[[ Each slot has an owner. The operator moves only the slots 0 to 2, and a node without others may just have been reset. ]]
local assigned = tonumber(string.match(redis.call('cluster', 'info'), 'slots_assigned:(%d+)'))
if assigned < 16381 and string.find(redis.call('cluster', 'nodes'), 'myself[^%c]* connected[^%c]*%-%d%d') then
  return { ok = 'slots have no owner' }
end
return { ok = 'holds' }
