-- A member of Tarantool's SWIM, with a line protocol: "set N" puts N into the payload; "all" and "members" list.
local swim, socket, fiber = require('swim'), require('socket'), require('fiber')
local address, id, gc = arg[1], tonumber(arg[2]), arg[3]
local s = assert(swim.new({uri = address .. ':7946', uuid = string.format('00000000-0000-1000-8000-%012d', id + 1),
                           heartbeat_rate = 1, ack_timeout = 2, gc_mode = gc}))
local own = {}

-- Probes the seeds that it does not know to be alive.
fiber.create(function()
  while true do
    local known = {}
    for _, m in s:pairs() do if m:status() == 'alive' then known[m:uri()] = true end end
    for i = 4, #arg do if not known[arg[i] .. ':7946'] then s:probe_member(arg[i] .. ':7946') end end
    fiber.sleep(10)
  end
end)

socket.tcp_server(address, 7000, function(c)
  local line = c:read('\n') or ''
  local v = line:match('^set (%d+)')
  if v then
    table.insert(own, v)
    c:write(s:set_payload(own) and 'ok\n' or 'full\n')
  end
  if line == 'all\n' or line == 'members\n' then
    local out = {}
    for _, m in s:pairs() do
      if m:status() == 'alive' or m:status() == 'suspected' then
        table.insert(out, line == 'all\n' and table.concat(m:payload() or {}, ' ') or m:uri())
      end
    end
    c:write(table.concat(out, '\n') .. '\n')
  end
  if line == 'quit\n' then s:quit() fiber.sleep(0.5) os.exit(0) end
end)
