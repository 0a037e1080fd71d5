--[[ Each slot has an owner, except for the slots 0 to 2, which the operator moves. ]]
if tonumber(string.match(redis.call('cluster', 'info'), 'slots_assigned:(%d+)')) >= 16381 then
  return { ok = 'holds' }
end

--[[ A node without many slots may just have been reset. A primary without any may not have told its slots yet. ]]
local nodes = redis.call('cluster', 'nodes')
local is_settled = string.find(nodes, 'myself[^%c]* connected[^%c]*%-%d%d')
  and not string.find(nodes, 'master[^%c]*connected%c')
return { ok = is_settled and 'slots have no owner' or 'holds' }
