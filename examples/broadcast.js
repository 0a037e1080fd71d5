#!/usr/bin/env node
// A broadcast node for Maelstrom. Five times a second, it sends its neighbours the writes that they lack.
const seen = new Set();
const known = new Map(); // the versions that each neighbour has
let me;

const send = (dest, body) => process.stdout.write(`${JSON.stringify({ src: me, dest, body })}\n`);

const gossip = () => {
  for (const [peer, has] of known) {
    const news = [...seen].filter((version) => !has.has(version));
    if (news.length > 0) send(peer, { type: 'gossip', versions: news });
  }
};

const handlers = {
  init: (body) => void (me = body.node_id),
  topology: (body) => body.topology[me].forEach((peer) => known.set(peer, new Set())),
  broadcast: (body) => void seen.add(body.message),
  read: () => ({ messages: [...seen] }),
};

const hear = ({ src, body }) => {
  if (body.type === 'gossip' || body.type === 'gossip_ok') {
    const has = known.get(src) ?? new Set();
    known.set(src, has);
    body.versions.forEach((version) => has.add(version) && seen.add(version));
    if (body.type === 'gossip') send(src, { type: 'gossip_ok', versions: body.versions });
  } else if (handlers[body.type]) {
    send(src, { ...handlers[body.type](body), type: `${body.type}_ok`, in_reply_to: body.msg_id });
  }
};

require('node:readline')
  .createInterface({ input: process.stdin })
  .on('line', (line) => hear(JSON.parse(line)))
  .on('close', () => process.exit());
setInterval(gossip, 200);
