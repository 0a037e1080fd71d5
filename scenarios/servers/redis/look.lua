--[[ Reads what this node believes. Returns all nodes as a list and by id, this node, and whether an id is up. ]]
local all, by, me = {}, {}, {}
for line in string.gmatch(redis.call('cluster', 'nodes'), '[^%c]+') do
  local id, place, flags, primary, slots = string.match(line, '^(%S+) (%S+) (%S+) (%S+) %S+ %S+ %S+ %S+([^%[]*)')
  local function has(flag) return string.find(',' .. flags .. ',', ',' .. flag .. ',', 1, true) ~= nil end
  local node = {
    id = id,
    ip = has('myself') and ARGV[1] or string.match(place, '^[^:]*'),
    hostname = string.match(place, ',([^,]+)'),
    primary = primary,
    slots = string.match(slots, '^(.-) ?$'),
    replica = has('slave'),
    emptied = has('noaddr'),
    up = not (has('fail') or has('fail?') or has('noaddr')),
  }
  if not has('handshake') then
    table.insert(all, node)
    by[id] = node
  end
  if has('myself') then me = node end
end
return all, by, me, function(id) return by[id] ~= nil and by[id].up end
