// Shows the values of one key over time, for versions that carry key-value entries. A node serves the value
// with the newest timestamp among those that it holds.

import { colourOf, colours, strokeLine, write } from './canvas.js';
import { stretchOf } from './lanes.js';
import { countUntil, nodesOff } from './recording.js';
import { stage } from './stage.js';
import { digits, shortened } from './text.js';

const VALUE_COLOURS = 7;
const SHORTEST = 10_000; // The minimum time span shown for a key in a live run, in ms.

/** The keys that were written, by name. @param {Run} run */
export function keysOf({ lives, weight }) {
  const keys = new Set(lives.flatMap((life) => (weight > 1 ? [] : Object.keys(life.write?.entries ?? {}))));
  return [...keys].sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
}

/**
 * The index of the version to evict: the oldest whose keys were all overwritten, or else 0.
 * @param {Run} run
 */
export function leastWanted({ lives }) {
  /** @type {Map<string, Life>} */
  const newest = new Map();
  for (const life of lives.filter(({ write: written }) => written).sort(byStamp))
    for (const key of Object.keys(life.write?.entries ?? {})) newest.set(key, life);
  const wanted = new Set(newest.values());
  return Math.max(
    0,
    lives.findIndex((life) => !wanted.has(life)),
  );
}

/**
 * Wraps the history of a key in a `Life`, so that the views of a version can display it. It spans the whole
 * run, or the visible part of a live run.
 * @param {Run} run
 * @param {string} key
 * @returns {Life}
 */
export function lifeOfKey(run, key) {
  const order = [...Array(run.nodes).keys()];
  const never = order.map(() => Infinity);
  const writes = writesOf(run, key);
  const stretch = stretchOf(run);
  const span = run.live ? Math.min(stretch, Math.max(SHORTEST, run.duration_us / 1000)) : stretch;
  const published = run.live ? run.duration_us / 1000 - span : 0;
  const messages = { flight: [], from: [], losses: [], unshown: [], fates: [] };
  const holders = { again: [], missing: [], late: [], forgot: new Map(), write: null, heard: 0 };
  return {
    ...messages,
    ...holders,
    ...{ id: -1, published, span, committed: Infinity, end: 'open' },
    ...{ learned: never, times: never, order, rank: order, reached: 0, missed: 0, sent: 0, overtaken: 0 },
    history: { key, writes, served: servedOf(run, writes) },
  };
}

/**
 * The writes of a key, sorted by timestamp, so the winner comes last. In a live run, values keep their
 * colours when old versions are evicted.
 * @param {Run} run
 * @param {string} key
 */
function writesOf({ lives, live }, key) {
  /** @type {KeyHistory['writes']} */
  const writes = [];
  const wrote = lives.filter((life) => life.write && Object.hasOwn(life.write.entries, key));
  for (const life of wrote.sort(byStamp)) {
    const next = ((writes.at(-1)?.look ?? -1) + 1) % VALUE_COLOURS;
    if (!live || life.look === undefined) life.look = next;
    writes.push({ life, look: life.look, value: life.write?.entries[key] ?? null });
  }
  return writes;
}

/** @param {Life} a @param {Life} b */
function byStamp(a, b) {
  const [one, other] = [a.write, b.write];
  return one && other ? one.time - other.time || one.count - other.count || a.id - b.id : 0;
}

/**
 * What each node served, and since when. A node that is down or lost its memory serves nothing.
 * @param {Run} run
 * @param {KeyHistory['writes']} writes
 */
function servedOf(run, writes) {
  /** @type {{ at: number, held?: number, up?: boolean, from: number }[][]} */
  const events = Array.from({ length: run.nodes }, () => []);
  for (const { node, state, from, to } of run.outages)
    if (state === 'down')
      events[node].push({ at: from, up: false, from: -1 }, { at: to, up: true, from: -1 });
  for (const [at, node, what] of run.node_events)
    if (what === 'wiped') events[node].push({ at: at / 1000, held: -1, from: -1 });
  writes.forEach(({ life: { published, learned, again, from } }, held) => {
    learned.forEach((time, node) => events[node].push({ at: published + time, held, from: from[node] }));
    for (const [node, time] of again) events[node].push({ at: published + time, held, from: -1 });
  });
  return events.map((own) => {
    let [held, up] = [-1, true];
    /** @type {Serving[]} */
    const served = [{ at: -Infinity, write: -1, from: -1 }];
    for (const event of own.sort((a, b) => a.at - b.at)) {
      if (event.at === Infinity) break;
      up = event.up ?? up;
      held = event.held === -1 ? -1 : Math.max(held, event.held ?? -1);
      const now = up ? held : -1;
      if (now !== served[served.length - 1].write)
        served.push({ at: event.at, write: now, from: event.from });
    }
    return served;
  });
}

/** What a node serves at this time of the run. @param {KeyHistory} history @param {number} node @param {number} time */
export const servedAt = ({ served }, node, time) =>
  /** @type {Serving} */ (served[node].findLast(({ at }) => at <= time));

/**
 * The colour of the value that a node serves (empty if none), and since when. Null unless `life` is a key's.
 * @param {Life} life
 * @param {number} node
 * @param {number} moment
 */
export function lookServed({ history, published }, node, moment) {
  if (!history) return null;
  const { at, write: place } = servedAt(history, node, published + moment);
  return { colour: place < 0 ? '' : colours[`value-${history.writes[place].look}`], since: at - published };
}

/**
 * For each write, a step function (times and counts) of how many of `nodes` served it or a newer write.
 * @param {KeyHistory} history
 * @param {number[]} nodes
 */
function risesOf({ writes, served }, nodes) {
  /** @type {[at: number, by: number][][]} */
  const changes = writes.map(() => []);
  for (const node of nodes)
    for (let i = 1; i < served[node].length; ++i) {
      const [before, { at, write: now }] = [served[node][i - 1].write, served[node][i]];
      for (let place = Math.min(before, now) + 1; place <= Math.max(before, now); ++place)
        changes[place].push([at, now > before ? 1 : -1]);
    }
  return changes.map((own) => {
    let count = 0;
    own.sort(([a], [b]) => a - b);
    return { times: own.map(([at]) => at), counts: own.map(([, by]) => (count += by)) };
  });
}

/** @typedef {ReturnType<typeof risesOf>[0]} Rise */
/** @param {Rise | undefined} rise @param {number} time */
const heightAt = (rise, time) => rise?.counts[countUntil(rise.times, time) - 1] ?? 0;

/**
 * Draws a stacked plot of how many nodes serve each value over time, with the newest value at the bottom.
 * Each side of a partition gets a separate stack.
 * @param {Frame} frame
 * @param {Life} life
 */
export function drawServed(frame, { history, published }) {
  let below = 0;
  if (!history || !stage.places) return;
  for (const { nodes } of stage.places.sectors) {
    const rises = risesOf(history, nodes);
    rises.forEach((rise, i) =>
      drawRise(frame, rise, colours[`value-${history.writes[i].look}`], published, below),
    );
    history.writes.forEach(({ value }, i) =>
      labelValue(frame, value, rises[i], rises[i + 1], published, below),
    );
    below += nodes.length;
    if (below < history.served.length) drawParting(frame, frame.y(below), published);
  }
}

/**
 * Draws the line between two sides' stacks, in a partition's colour while that partition is active.
 * @param {Frame} frame
 * @param {number} y
 * @param {number} published
 */
function drawParting({ pen, left, x }, y, published) {
  const end = x(stage.window);
  pen.strokeStyle = colours.bg;
  pen.lineWidth = 5;
  strokeLine(pen, [left, y], [end, y]);
  pen.lineWidth = 2;
  pen.setLineDash([2, 7]);
  stage.run.faults.forEach(({ sides, windows }, look) => {
    pen.strokeStyle = colourOf(look);
    for (const [opens, closes] of sides ? windows : []) {
      const ends = [opens, closes ?? Infinity].map((at) => x(at / 1000 - published));
      const [from, to] = ends.map((across) => Math.min(end, Math.max(left, across)));
      if (from < to) strokeLine(pen, [from, y], [to, y]);
    }
  });
  pen.setLineDash([]);
}

/** @param {Frame} frame @param {Rise} rise @param {string} colour @param {number} published @param {number} below */
function drawRise({ pen, left, x, y }, { times, counts }, colour, published, below) {
  const end = x(stage.window);
  pen.fillStyle = colour;
  pen.beginPath();
  pen.moveTo(left, y(below));
  let height = y(below);
  times.forEach((time, i) => {
    const across = Math.min(end, Math.max(left, x(time - published)));
    pen.lineTo(across, height);
    height = y(below + counts[i]);
    pen.lineTo(across, height);
  });
  pen.lineTo(end, height);
  pen.lineTo(end, y(below));
  pen.fill();
}

/**
 * Writes a value where its colour is widest, if there is room.
 * @param {Frame} frame
 * @param {string | null} value
 * @param {Rise} rise
 * @param {Rise | undefined} above the next value, which covers this one
 * @param {number} published
 * @param {number} below
 */
function labelValue({ pen, left, x, y }, value, rise, above, published, below) {
  const text = value === null ? 'deleted' : shortened(value, 12);
  const [step, per] = [4, (x(stage.window) - left) / stage.window];
  const least = 15 / (y(0) - y(1)); // The number of nodes as tall as a line of text.
  let best = { length: 0, end: 0 };
  let length = 0;
  for (let across = 0; across <= stage.window * per; across += step) {
    const time = published + across / per;
    length = heightAt(rise, time) - heightAt(above, time) >= least ? length + step : 0;
    if (length > best.length) best = { length, end: across };
  }
  if (pen.measureText(text).width + 4 > best.length) return;
  const middle = best.end - best.length / 2;
  const time = published + middle / per;
  const height = y(below + (heightAt(rise, time) + heightAt(above, time)) / 2);
  write(pen, text, left + middle, height, { colour: colours['on-value'], align: 'center', weight: 600 });
}

/**
 * Groups the running nodes by the value that they serve at `moment`, newest first. `since` is the time from
 * which the group's value was outdated.
 * @param {Run} run
 * @param {Life} life
 * @param {number} moment
 */
export function groupsAt(run, { history, published }, moment) {
  const time = published + moment;
  const off = nodesOff(run, time);
  /** @type {Map<number, { write: number, nodes: number[], since: number }>} */
  const groups = new Map();
  for (const node of history?.served.keys() ?? []) {
    if (!history || off.has(node)) continue;
    const { at, write: place } = servedAt(history, node, time);
    const newer = history.writes.slice(place + 1).map((each) => each.life.published);
    const group = groups.get(place) ?? { write: place, nodes: [], since: Infinity };
    group.nodes.push(node);
    group.since = Math.min(group.since, Math.max(at, Math.min(...newer)));
    groups.set(place, group);
  }
  return [...groups.values()].sort((a, b) => b.write - a.write);
}

/**
 * A phrase such as "serves 17", or "serve 17" if `many`.
 * @param {KeyHistory} history @param {number} place @param {boolean} many
 */
export function serves({ key, writes }, place, many) {
  const value = writes[place]?.value;
  if (value === null) return `${many ? 'know' : 'knows'} that ${shortened(key, 24)} is deleted`;
  return `${many ? 'serve' : 'serves'} ${value === undefined ? 'nothing' : shortened(value, 24)}`;
}

/** How many nodes the newest value has reached. @param {Run} run @param {Life} life @param {number} moment */
export function servedSentence(run, life, moment) {
  const [newest, ...older] = groupsAt(run, life, moment);
  if (!newest || !life.history) return 'no node is up';
  const count = newest.nodes.length;
  const up = older.reduce((sum, { nodes }) => sum + nodes.length, count);
  const who = older.length
    ? `${digits(count)} of ${digits(up)}`
    : up === 1
      ? 'the only one up'
      : `all ${digits(up)}`;
  return `${who} ${serves(life.history, newest.write, count > 1)}`;
}
