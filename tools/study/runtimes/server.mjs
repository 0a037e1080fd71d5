// server.mjs ADDRESS PEER...: the gossip server that server.toml describes.
import { createSocket } from 'node:dgram';
import { createInterface } from 'node:readline';

const [PORT, INTERVAL, TIMEOUT] = [7000, 500, 5000];
const HAS = 'x'.charCodeAt(0);
const [address, ...peers] = process.argv.slice(2);
const udp = createSocket('udp4');
const writes = Buffer.alloc(65536, '.');
const aliveUntil = new Map();
let length = 1;
let shown = '';

function learn(version) {
  if (writes[version] === HAS) return;
  writes[version] = HAS;
  length = Math.max(length, version + 1);
  console.log(`has ${version}`);
}

function gossip() {
  const members = [address, ...peers.filter((peer) => aliveUntil.get(peer) > performance.now())].join(' ');
  if (members !== shown) console.log(`members ${members}`);
  shown = members;
  for (const peer of peers) udp.send(writes, 0, length, PORT, peer, () => {}); // After an error, the next round tries again.
  setTimeout(gossip, INTERVAL);
}

createInterface({ input: process.stdin }).on('line', (line) => learn(Number(line)));
udp.on('message', (message, sender) => {
  aliveUntil.set(sender.address, performance.now() + TIMEOUT);
  for (const [version, mark] of message.entries()) if (mark === HAS) learn(version);
});
udp.bind(PORT, address, gossip);
