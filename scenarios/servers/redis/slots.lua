--[[ Gives a new node its share of the slots. The arguments are its own address, and those of its peers. ]]
local info = redis.call('cluster', 'info')
if not (string.find(info, 'known_nodes:1%c') and string.find(info, 'slots_assigned:0')) then return 0 end
local rank = 0
for _, address in ipairs(ARGV) do rank = rank + (address < ARGV[1] and 1 or 0) end
redis.pcall('cluster', 'set-config-epoch', rank + 1)

--[[ Before Redis 7, no command takes a range. Lua passes at most 8,000 arguments. ]]
local slots, last = {}, math.floor(16384 * (rank + 1) / #ARGV) - 1
for slot = math.floor(16384 * rank / #ARGV), last do
  table.insert(slots, slot)
  if #slots == 4096 or slot == last then
    redis.call('cluster', 'addslots', unpack(slots))
    slots = {}
  end
end
return 1
