// Decodes a recording (the JSON from Hearsay) into a `Run` for display. Each version becomes a `Life`, with
// its times in ms and its nodes sorted by delivery time.

import { pointsBefore } from './rows.js';

/** A time after every event, but before Infinity, which means never. */
export const END = Number.MAX_VALUE;

/** The recording embedded in a saved report, or null on a live page. @returns {Promise<Recording | null>} */
export async function embeddedRecording() {
  const packed = document.getElementById('recording')?.textContent;
  if (!packed) return null;
  const bytes = Uint8Array.from(atob(packed.trim()), (letter) => letter.charCodeAt(0));
  const unpacked = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate'));
  return new Response(unpacked).json();
}

/** @param {Recording} recording @param {boolean} live @returns {Run} */
export function runOf(recording, live) {
  const run = {
    ...recording,
    live,
    lives: /** @type {Life[]} */ ([]),
    longest: 1,
    outages: outagesOf(recording.node_events),
  };
  for (const version of recording.versions) addVersion(run, version);
  run.versions = [];
  return run;
}

/**
 * Inserts a version into `run.lives` by time of publication, since lost versions are reported late.
 * @param {Run} run
 * @param {Version} version
 */
export function addVersion(run, version) {
  const life = lifeOf(run, version);
  const before = run.lives.findLastIndex((other) => other.published <= life.published);
  run.lives.splice(before + 1, 0, life);
  run.longest = Math.max(run.longest, life.span);
  return life;
}

/** @param {Run} run @param {Version} version @returns {Life} */
export function lifeOf(run, version) {
  // Divide last, so that a tick and a commit at the same instant round to equal values.
  const ms = (/** @type {number} */ ticks) => (ticks * run.tick_us) / 1000;
  const { published_us: published, committed_us: committed } = version;
  const from = nodesOf(version.from);
  const learned = version.learned.map((ticks) => (ticks < 0 ? Infinity : ms(ticks)));
  const life = {
    id: version.version,
    published: published / 1000,
    committed: committed === null ? Infinity : (committed - published) / 1000,
    end: version.end,
    sent: version.sent,
    from,
    flight: version.flight.map(ms),
    losses: lossesOf(version, ms),
    unshown: version.unshown,
    fates: version.fates,
    late: version.late,
    again: againOf(version, ms),
    write: version.write ?? null,
    overtaken: version.overtaken ?? 0,
    ...orderOf(learned, from),
    ...{ forgot: new Map(), missing: /** @type {number[]} */ ([]), missed: 0, heard: 0, span: 1 },
  };
  return withHolders(run, version, life);
}

/**
 * Completes `life` with the nodes that received, lost or missed the version.
 * @param {Run} run @param {Version} version @param {Life} life
 */
function withHolders(run, version, life) {
  life.forgot = forgettingOf(run, life);
  life.missing = missingOf(run, life);
  life.late = life.end === 'lost' ? required(run, life, life.late) : [];
  life.missed = run.weight > 1 ? version.required - version.holding : life.missing.length;
  life.heard = run.weight > 1 ? Math.max(life.reached * run.weight, version.holding) : life.reached;
  life.span = spanOf(life);
  return life;
}

/** Whether a version has committed. It may still be "open" while nodes forward it. @param {Life} life */
export const isCommitted = (life) =>
  life.end === 'committed' || (life.end === 'open' && life.committed < Infinity);

/**
 * Sorts the nodes by delivery time. Times are rounded, so in a tie a node without a sending node comes first.
 * @param {number[]} learned
 * @param {number[]} from
 */
function orderOf(learned, from) {
  const isTold = (/** @type {number} */ node) => Number(from[node] >= 0);
  const order = [...learned.keys()].sort((a, b) => learned[a] - learned[b] || isTold(a) - isTold(b) || a - b);
  /** @type {number[]} */
  const rank = [];
  order.forEach((node, place) => (rank[node] = place));
  const times = order.map((node) => learned[node]);
  return { learned, order, rank, times, reached: countUntil(times, END) };
}

/** Decodes node numbers of two base-40 characters each. "00" is the initiator, -1. @param {string} letters */
function nodesOf(letters) {
  const digit = (/** @type {number} */ at) => letters.charCodeAt(at) - 48;
  return Array.from({ length: letters.length / 2 }, (_, i) => digit(2 * i) * 40 + digit(2 * i + 1) - 1);
}

/** @param {Version} version @param {(ticks: number) => number} ms @returns {Loss[]} */
function lossesOf({ losses: [times, senders, receivers, faults] }, ms) {
  const [from, to] = [nodesOf(senders), nodesOf(receivers)];
  return times.map((at, i) => ({ at: ms(at), from: from[i], to: to[i], fault: faults[i], door: 0 }));
}

/** @param {Version} version @param {(ticks: number) => number} ms @returns {Life['again']} */
function againOf({ again }, ms) {
  /** @type {Life['again']} */
  const all = [];
  for (let i = 0; i < again.length; i += 2) all.push([again[i], ms(again[i + 1])]);
  return all;
}

/** The time until the commit, or without one until the last delivery, drop or wipe. @param {Life} life */
function spanOf(life) {
  if (life.committed < Infinity) return Math.max(1, life.committed);
  const heard = life.reached ? life.times[life.reached - 1] : 0;
  const back = [...life.forgot.values()].flat().flatMap((gap) => gap.filter((time) => time < Infinity));
  return Math.max(1, heard, life.losses.at(-1)?.at ?? 0, ...back);
}

/**
 * For each wiped node, the intervals from losing the version to receiving it again.
 * @param {Run} run
 * @param {Life} life
 */
function forgettingOf(run, life) {
  /** @type {Life['forgot']} */
  const forgot = new Map();
  const end = Math.min(life.committed, run.deadline_us / 1000);
  for (const [at, node, what] of run.node_events) {
    const since = at / 1000 - life.published;
    if (what !== 'wiped' || since > end || !knows({ learned: life.learned, forgot }, node, since)) continue;
    const back = life.again.find(([who, time]) => who === node && time >= since);
    const gap = /** @type {[number, number]} */ ([since, back?.[1] ?? Infinity]);
    forgot.set(node, [...(forgot.get(node) ?? []), gap]);
  }
  return forgot;
}

/** @param {Run} run @param {Life} life */
function missingOf(run, life) {
  if (life.end === 'committed' || (life.end === 'open' && run.live)) return [];
  return required(run, life, life.order).filter((node) => !knows(life, node, END));
}

/**
 * Those of `nodes` that were required to hold the version at its deadline.
 * @param {Run} run @param {Life} life @param {number[]} nodes
 */
function required(run, life, nodes) {
  const off = run.commit === 'alive' ? nodesOff(run, life.published + run.deadline_us / 1000) : new Map();
  return nodes.filter((node) => off.get(node) !== 'down');
}

/**
 * Whether a node holds the version at this time.
 * @param {Pick<Life, 'learned' | 'forgot'>} life
 * @param {number} node
 * @param {number} time
 */
export function knows({ learned, forgot }, node, time) {
  return learned[node] <= time && !forgot.get(node)?.some(([from, to]) => from <= time && time < to);
}

/** How many nodes hold the version at this time. @param {Life} life @param {number} time */
export function knowing(life, time) {
  let count = countUntil(life.times, time);
  for (const node of life.forgot.keys()) if (life.learned[node] <= time && !knows(life, node, time)) --count;
  return count;
}

/**
 * How many of the ascending times are at or before `time`.
 * @param {number[]} ascending @param {number} time
 */
export const countUntil = (ascending, time) => pointsBefore(ascending, (at) => at > time);

/**
 * The intervals in which nodes were down or paused. A "wiped" event alone means that a node went down, or
 * came back, without its state. After another event at the same instant, it only means that the state was
 * lost.
 * @param {Recording['node_events']} events
 * @returns {Outage[]}
 */
export function outagesOf(events) {
  /** @type {Outage[]} */
  const outages = [];
  /** @type {Map<number, { at: number, outage: Outage | null }>} */
  const last = new Map();
  for (const [at, node, what] of events) {
    if (what === 'paused' || what === 'resumed') continue;
    const before = last.get(node);
    if (what === 'wiped' && before?.at === at) continue;
    if (before?.outage) before.outage.to = at / 1000;
    const goes = what === 'down' || (what === 'wiped' && !before?.outage);
    const outage = goes
      ? { node, from: at / 1000, to: Infinity, state: /** @type {const} */ ('down') }
      : null;
    if (outage) outages.push(outage);
    last.set(node, { at, outage });
  }
  return [...pausesOf(events), ...outages]; // For a node that is both, the later entry (down) wins.
}

/** @param {Recording['node_events']} events @returns {Outage[]} */
function pausesOf(events) {
  /** @type {Outage[]} */
  const pauses = [];
  for (const [at, node, what] of events) {
    if (what === 'paused') pauses.push({ node, from: at / 1000, to: Infinity, state: 'paused' });
    const open = what === 'resumed' && pauses.findLast((pause) => pause.node === node);
    if (open) open.to = at / 1000;
  }
  return pauses;
}

/**
 * The nodes that were down or paused at this time of the run, in ms.
 * @param {Run} run @param {number} time
 */
export function nodesOff(run, time) {
  return new Map(
    run.outages.filter(({ from, to }) => from <= time && time < to).map(({ node, state }) => [node, state]),
  );
}

/**
 * Whether a window of the fault is open between these times of the run, in ms. A window without an end stays
 * open.
 * @param {Fault} fault
 * @param {number} from
 * @param {number} [to]
 */
export function isOpen(fault, from, to = from) {
  return fault.windows.some(([opens, closes]) => opens / 1000 <= to && from < (closes ?? Infinity) / 1000);
}

/**
 * Three typical spread curves: the 10th, 50th and 90th percentile, over recent committed versions, of the
 * time until the n-th node had a version.
 * @param {Run} run
 * @returns {number[][]}
 */
export function typicalOf(run) {
  const committed = run.lives.filter((life) => life.end === 'committed').slice(-100);
  if (committed.length < 4) return [];
  const places = committed[0].times.map((_, place) =>
    committed.map((life) => life.times[place]).sort((a, b) => a - b),
  );
  return [0.1, 0.5, 0.9].map((share) =>
    places.map((sorted) => sorted[Math.floor(share * (sorted.length - 1))]),
  );
}
