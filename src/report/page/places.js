// Lays out the nodes in the disc. Nodes that received the version earlier are closer to the centre, so that
// it spreads outwards. Each side of a partition gets a separate sector. In a live cluster, nodes have fixed
// positions instead, clockwise by number.

import { isOpen } from './recording.js';

const MOST_SECTORS = 8;

/**
 * The partitions that are active while the version spreads.
 * @param {Run} run
 * @param {Life} life
 */
export function partitionsOf(run, life) {
  const end = life.published + life.span;
  return run.faults.filter((fault) => fault.sides && isOpen(fault, life.published, end));
}

/**
 * Encodes a node's side in each partition pair as one string. Nodes with equal strings are never separated.
 * @param {number} node
 * @param {Set<number>[][]} pairs
 */
function sidesOf(node, pairs) {
  return pairs.map((pair) => pair.findIndex((side) => side.has(node))).join();
}

/** @param {Fault} partition */
function pairsOf(partition) {
  return (partition.sides ?? []).map((pair) => pair.map((side) => new Set(side)));
}

/** @param {Run} run @param {Life} life @returns {number[][]} */
function groupsOf(run, life) {
  const pairs = partitionsOf(run, life).flatMap(pairsOf);
  /** @type {Map<string, number[]>} */
  const groups = new Map();
  for (const node of life.learned.keys()) {
    const word = sidesOf(node, pairs);
    if (!groups.has(word)) groups.set(word, []);
    groups.get(word)?.push(node);
  }
  return groups.size > MOST_SECTORS ? [[...life.learned.keys()]] : [...groups.values()];
}

/** @param {Run} run @param {Life} life @returns {Places} */
export function placesOf(run, life) {
  const nodes = life.learned.length;
  const rings = Math.max(1, Math.round(Math.sqrt(nodes / 3)));
  /** @type {Places} */
  const places = { x: [], y: [], step: 1 / rings, sectors: [], sector: [] };
  let from = Math.PI / 2;
  if (run.live) seatForGood(places, nodes, rings);
  for (const group of run.live ? [] : groupsOf(run, life)) {
    const to = from + (group.length / nodes) * 2 * Math.PI;
    group.sort((a, b) => life.rank[a] - life.rank[b]);
    for (const node of group) places.sector[node] = places.sectors.length;
    places.sectors.push({ from, to, nodes: group });
    fill(places, { from, to, nodes: group }, rings);
    from = to;
  }
  /** @type {Loss[][]} */
  const doors = [];
  for (const loss of life.losses) (doors[loss.to] ??= []).push(loss);
  doors.forEach((losses, node) => setDoors(places, node, losses));
  return places;
}

/**
 * Assigns the fixed positions for a live cluster. Rings have an even size where possible, so that the line of
 * a partition into halves crosses no node.
 * @param {Places} places @param {number} nodes @param {number} rings
 */
function seatForGood({ x, y, sectors, sector }, nodes, rings) {
  /** @type {{ turn: number, far: number }[]} */
  const seats = [];
  for (let ring = 1; ring <= rings; ++ring) {
    const until =
      ring === rings ? nodes : 2 * Math.round((nodes * ring * (ring + 1)) / (rings * (rings + 1)) / 2);
    const size = until - seats.length;
    for (let seat = 0; seat < size; ++seat) seats.push({ turn: (seat + 0.5) / size, far: ring / rings });
  }
  seats.sort((a, b) => a.turn - b.turn || a.far - b.far);
  seats.forEach(({ turn, far }, node) => {
    const angle = Math.PI / 2 + 2 * Math.PI * turn;
    [x[node], y[node], sector[node]] = [far * Math.cos(angle), far * Math.sin(angle), 0];
  });
  sectors.push({ from: Math.PI / 2, to: 2.5 * Math.PI, nodes: [...seats.keys()] });
}

/**
 * For the fixed layout: the angles between consecutively numbered nodes that `partition` separates.
 * @param {Places} places @param {Fault} partition
 */
export function bordersOf({ x, y }, partition) {
  const pairs = pairsOf(partition);
  return [...x.keys()].flatMap((node) => {
    const next = (node + 1) % x.length;
    if (!pairs.some(([a, b]) => (a.has(node) && b.has(next)) || (b.has(node) && a.has(next)))) return [];
    const [from, to] = [node, next].map((each) => Math.atan2(y[each], x[each]));
    return [from + ((to - from + 2 * Math.PI + 1e-9) % (2 * Math.PI)) / 2];
  });
}

/**
 * Places a sector's nodes on rings. The size of ring k is proportional to k, so all nodes get equal room.
 * @param {Places} places
 * @param {Sector} sector
 * @param {number} rings
 */
function fill({ x, y }, { from, to, nodes }, rings) {
  const whole = to - from > 6.28;
  let placed = 0;
  for (let ring = 1; ring <= rings; ++ring) {
    const until = Math.round((nodes.length * ring * (ring + 1)) / (rings * (rings + 1)));
    const size = until - placed;
    const start = whole ? ring * 2.4 : from;
    scattered(size).forEach((seat, i) => {
      const angle = start + ((seat + 0.5) / size) * (to - from);
      x[nodes[placed + i]] = (ring / rings) * Math.cos(angle);
      y[nodes[placed + i]] = (ring / rings) * Math.sin(angle);
    });
    placed = until;
  }
}

/**
 * The positions on a ring, in a golden-ratio order, so that every prefix is spread evenly.
 * @param {number} size
 */
function scattered(size) {
  return [...Array(size).keys()].sort((a, b) => ((a * 0.618034) % 1) - ((b * 0.618034) % 1));
}

/**
 * Sets each dropped message's `door`: the angle around the receiver at which the message ends. The angles
 * point to the senders, and are then pushed apart so that the symbols do not overlap.
 * @param {Places} places
 * @param {number} node
 * @param {Loss[]} losses
 */
function setDoors({ x, y }, node, losses) {
  for (const loss of losses)
    loss.door = Math.atan2((y[loss.from] ?? 0) - y[node], (x[loss.from] ?? 0) - x[node]);
  const around = [...losses].sort((a, b) => a.door - b.door);
  const room = Math.min(0.6, (2 * Math.PI * 0.98) / around.length);
  for (let round = 0; round < 80 && around.length > 1; ++round)
    around.forEach((loss, i) => {
      const next = around[(i + 1) % around.length];
      const between = next.door - loss.door + (i === around.length - 1 ? 2 * Math.PI : 0);
      if (between >= room) return;
      next.door += (room - between) / 2;
      loss.door -= (room - between) / 2;
    });
}

/**
 * Whether an open partition keeps the nodes of two sectors apart.
 * @param {Fault[]} open
 * @param {Sector} a
 * @param {Sector} b
 */
export function areApart(open, a, b) {
  return open.some((fault) =>
    fault.sides?.some(
      ([one, other]) =>
        (one.includes(a.nodes[0]) && other.includes(b.nodes[0])) ||
        (one.includes(b.nodes[0]) && other.includes(a.nodes[0])),
    ),
  );
}
