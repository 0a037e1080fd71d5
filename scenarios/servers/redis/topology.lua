--[[ Answers the first thing that is wrong, or 'holds'. Causes come before their effects. ]]
local all, by, me, is_up = ...
local always_fails_over, cluster_size = ARGV[2] == '0', tonumber(ARGV[3])
local function say(text) return { ok = text } end

local owners, voters, covered, alive = 0, 0, 0, 0
for _, node in ipairs(all) do
  alive = alive + (node.up and 1 or 0)
  if node.slots ~= '' and node.replica and node.up then return say('a replica has slots') end
  if node.slots ~= '' then owners, voters = owners + 1, voters + (node.up and 1 or 0) end
  for first, last in string.gmatch(node.slots, '(%d+)-?(%d*)') do
    covered = covered + (tonumber(last) or first) - first + 1
  end
end

local mine = by[me.primary]
if mine and mine.up then
  local info = redis.call('info', 'replication')
  if mine.replica then return say('it is a replica of a replica') end
  if string.match(info, 'master_host:(%S+)') ~= mine.ip then
    return say('it replicates from another address than its primary has')
  end
  if not string.find(info, 'link_status:up') then return say('its replication is down') end
elseif mine and mine.slots ~= '' and always_fails_over and 2 * voters > owners then
  return say(mine.emptied and 'it does not replace its emptied primary' or 'it does not replace its dead primary')
end

--[[ A node cannot learn the slots of a dead one. ]]
if me.slots ~= '' and covered < 16384 and alive == cluster_size then return say('a slot has no owner') end

local shards, shard_of, has_primary = redis.pcall('cluster', 'shards'), {}, {}
if shards.err then return say('holds') end
for _, shard in ipairs(shards) do
  for _, member in ipairs(shard[4]) do shard_of[member[2]] = shard end
end
for _, node in ipairs(all) do
  local shard = node.up and shard_of[node.id]
  if shard and node.replica then
    if is_up(node.primary) and not by[node.primary].replica and shard ~= shard_of[node.primary] then
      return say('CLUSTER SHARDS has a replica apart from its primary')
    end
  elseif shard then
    if has_primary[shard] then return say('CLUSTER SHARDS has two primaries in one shard') end
    if node.slots ~= '' and #shard[2] == 0 then return say('CLUSTER SHARDS lacks the slots of a shard') end
    has_primary[shard] = true
  end
end
return say('holds')
