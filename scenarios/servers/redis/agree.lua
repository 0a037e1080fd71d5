--[[ Lists the roles, slots and hostnames of the nodes that are up. Its arguments are what look.lua returns. ]]
local all, by, _, is_up = ...
local lines = {}
for _, node in ipairs(all) do
  if node.up then
    local role = ' is a primary'
    if node.replica then
      role = ' is a replica of ' .. (is_up(node.primary) and by[node.primary].ip or 'a dead node')
    end
    table.insert(lines, node.ip .. role)
    if node.slots ~= '' then table.insert(lines, 'slots of ' .. node.ip .. ':' .. node.slots) end
    if node.hostname then table.insert(lines, 'the hostname of ' .. node.ip .. ': ' .. node.hostname) end
  end
end
return lines
