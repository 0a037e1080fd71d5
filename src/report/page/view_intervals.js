// Compares the servers' membership views with the truth. It splits one node's view of another node into
// intervals in which that view stays the same.

import { someNodes } from './traffic.js';

/** The colour and the legend text for each state of a membership view. */
export const VIEW_STATES = /** @type {const} */ ({
  alive: ['wash', 'correctly alive'],
  dead: ['mid', 'correctly dead'],
  buried: ['wrong', 'dead, though it is up'],
  missed: ['late', 'alive, though it is down'],
});

/**
 * The intervals of each node's view of each peer, indexed by [about][node], with times in µs. A node that is
 * down has no view, and after its restart its view is unknown until a read shows it.
 * @param {Run} run @param {NonNullable<Traffic['beliefs']>} viewChanges @returns {ViewInterval[][][]}
 */
export function intervalsOf(run, viewChanges) {
  const { nodes, traffic } = run;
  const all = [...Array(nodes).keys()];
  const up = all.map(() => true);
  const late = new Set(traffic?.late);
  const alive = all.map((about) => all.map(() => /** @type {boolean | null} */ (!late.has(about))));
  /** @type {ViewInterval[][][]} */
  const intervals = all.map(() => all.map(() => [{ from: 0, state: 'alive' }]));
  /** @param {number} from @param {number} about @param {number} node */
  const note = (from, about, node) => {
    const believed = alive[about][node];
    const mayBeGone = () => isLeaving(run, about, from) || isStarting(run, about, from);
    const isUp = up[about] && (believed === true || !mayBeGone());
    const state = up[node] && believed !== null ? stateOfView(believed, isUp) : null;
    if (intervals[about][node].at(-1)?.state !== state) intervals[about][node].push({ from, state });
  };
  for (const [at, node, about, yes] of eventsOf(run, viewChanges)) {
    if (about < 0) up[node] = yes > 0;
    for (const other of about < 0 ? all : [about]) {
      if (about >= 0 || !yes)
        alive[other][node] = about < 0 ? (at === 0 && late.has(node) ? false : null) : yes > 0;
      note(at, other, node);
      note(at, node, other);
    }
  }
  return intervals;
}

/**
 * All view changes, merged in time order with events for nodes going down, starting and becoming ready. Those
 * events have -1 as `about`.
 * @param {Run} run @param {NonNullable<Traffic['beliefs']>} viewChanges
 */
function eventsOf({ outages, traffic }, viewChanges) {
  const turns = outages.flatMap(({ node, from, to }) =>
    [from, to].map((at, isUp) => [Math.round(at * 1000), node, -1, isUp]),
  );
  const ready = (traffic?.starts ?? []).filter((start) => start[3]).map(([node, , at]) => [at, node, -1, 1]);
  return [...ready, ...turns.filter(([time]) => time < Infinity), ...viewChanges].sort((a, b) => a[0] - b[0]);
}

/** @param {boolean} believedAlive @param {boolean} isUp @returns {ViewInterval['state']} */
const stateOfView = (believedAlive, isUp) =>
  believedAlive ? (isUp ? 'alive' : 'missed') : isUp ? 'buried' : 'dead';

/**
 * Sentences on the membership views that are wrong at `time`.
 * @param {ViewInterval[][][]} intervals @param {number} time
 */
export function wrongAt(intervals, time) {
  /** @type {Map<string, { who: string, what: string, about: number[] }>} */
  const cases = new Map();
  for (const [about, row] of intervals.entries())
    for (const wrong of /** @type {const} */ (['buried', 'missed'])) {
      const nodes = [...row.keys()].filter(
        (node) => node !== about && row[node].findLast(({ from }) => from <= time)?.state === wrong,
      );
      if (!nodes.length) continue;
      const who = `${someNodes(nodes)} ${nodes.length === 1 ? 'believes' : 'believe'}`;
      const key = `${nodes} ${wrong}`;
      cases.set(key, { who, what: VIEW_STATES[wrong][1], about: [...(cases.get(key)?.about ?? []), about] });
    }
  return [...cases.values()].map(
    ({ who, what, about }) =>
      `${who} ${someNodes(about)} ${about.length === 1 ? what : what.replace('it is', 'they are')}.`,
  );
}

/**
 * Whether a node has started but is not yet ready. It is then not an error to see it as dead.
 * @param {Run} run @param {number} node @param {number} now
 */
function isStarting({ traffic }, node, now) {
  return (traffic?.starts ?? []).some(([starter, from, to]) => starter === node && from <= now && now < to);
}

/**
 * Whether a node was asked to leave and is still running. It is then not an error to see it as dead.
 * @param {Run} run @param {number} node @param {number} now
 */
function isLeaving({ traffic, outages }, node, now) {
  /** @param {number} since */
  const wentDown = (since) =>
    outages.some((each) => each.node === node && each.from * 1000 >= since && each.from * 1000 <= now);
  return (traffic?.changes ?? []).some(
    ([at, leaver, , , leaves]) => leaves > 0 && leaver === node && at <= now && !wentDown(at),
  );
}
