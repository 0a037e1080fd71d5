// Small recordings made by hand: a cluster of four nodes, ten ticks of 10 ms each, and the changes of a test.

import { runOf } from '../../src/report/page/recording.js';

/**
 * @param {Partial<Recording>} [changes]
 * @returns {Recording}
 */
export function made(changes = {}) {
  return {
    name: 'made',
    world: 'sim',
    seed: 1,
    nodes: 4,
    weight: 1,
    commit: 'all',
    interval_us: 100_000,
    deadline_us: 1_000_000,
    duration_us: 2_000_000,
    gossip: { protocol: 'push', parameters: { fanout: 3, rounds: 5, interval: '200ms' } },
    tick_us: 10_000,
    verdict: null,
    interrupted: false,
    ...{ expectations: [], reasons: [], remedies: [], node_events: [], versions: [] },
    faults: [fault('wifi', 'drop'), fault('split', 'partition')],
    controls: false,
    ...changes,
  };
}

/** @param {string} name @param {string} kind @returns {Fault} */
export function fault(name, kind) {
  const seen = { on_nodes: kind === 'kill', hit: 1, victims: [], lasts: kind !== 'kill', next_us: null };
  return { name, kind, ...seen, parameters: {}, windows: [[0, null]], in_force: true };
}

/**
 * A version that commits if every node learned it.
 * @param {number} id
 * @param {number[]} learned ticks; -1: never
 * @param {Partial<Version>} [changes]
 * @returns {Version}
 */
export function version(id, learned, changes = {}) {
  const all = !learned.includes(-1);
  const published = id * 100_000;
  return {
    version: id,
    published_us: published,
    committed_us: all ? published + Math.max(...learned) * 10_000 : null,
    end: all ? 'committed' : 'lost',
    required: learned.length,
    holding: learned.filter((ticks) => ticks >= 0).length,
    sent: 12,
    learned,
    flight: learned.map(() => 1),
    from: letters(learned.map((_, node) => node - 1)),
    again: [],
    losses: losses(),
    unshown: [],
    late: [],
    fates: [],
    ...changes,
  };
}

/** @param {Partial<Recording>} changes */
export const run = (changes) => runOf(made(changes), false);

/**
 * Lost messages, as a recording has them.
 * @param {[ticks: number, from: number, to: number, by: number][]} all
 * @returns {Version['losses']}
 */
export function losses(...all) {
  return [
    all.map(([ticks]) => ticks),
    letters(all.map(([, from]) => from)),
    letters(all.map(([, , to]) => to)),
    all.map(([, , , by]) => by),
  ];
}

/** @typedef {{ at: number, took?: number, from: number, to: number, type: string, fault?: number, body?: string, versions?: number[] }} Said */

/** @param {Said} said @param {number} before @param {string[]} types @returns {Sending} */
function sendingOf(
  { at, took = 0, from, to, type, fault: by = -1, body = '{}', versions = [] },
  before,
  types,
) {
  const end = by < 0 ? 1 : 2;
  return [
    (at - before) * 1000,
    took * 1000,
    from,
    to,
    types.indexOf(type),
    end,
    by,
    0,
    body.length,
    body,
    versions,
  ];
}

/**
 * A run of programs on four nodes. Party 4 is a client. Times are ms; a message with a fault is dropped.
 * @param {Said[]} said
 * @param {Partial<Traffic>} [changes]
 * @param {Partial<Recording>} [more]
 */
export function talk(said, changes = {}, more = {}) {
  const types = [...new Set(said.map(({ type }) => type))];
  const messages = said.map((each, i) => sendingOf(each, said[i - 1]?.at ?? 0, types));
  const none = { lines: [], findings: [], holds: [], changes: [], late: [], usage: [], beliefs: null };
  const traffic = {
    servers: false,
    whole: true,
    names: ['n0', 'n1', 'n2', 'n3', 'c0'],
    types,
    messages,
    ...none,
  };
  const versions = [version(1, [0, -1, 1, 1])];
  return made({
    virtual: true,
    faults: [fault('wifi', 'drop')],
    versions,
    traffic: { ...traffic, ...changes },
    ...more,
  });
}

/** Node 1 lacks version 1, which node 0 got at 100 ms. @param {Partial<Finding>} [changes] @returns {Finding} */
export const finding = (changes = {}) => ({
  ...{ figure: 'missing', is_mistake: true, story: 'version', title: 'Node 1 lacks version 1' },
  text: 'node 1 lacks it',
  ...{ version: 1, node: 1, at_us: null, ...changes },
});

/** Nodes, as a recording has them. @param {number[]} nodes */
export const letters = (nodes) =>
  nodes.map((node) => String.fromCharCode(48 + (node + 1) / 40, 48 + ((node + 1) % 40))).join('');

/** So many messages, one in each ms. The one in the middle is the only one with version 1, and is dropped. @param {number} size */
export function crowded(size) {
  const said = [...Array(size).keys()].map((i) => {
    const beat = { at: 100 + i, took: 1 + (i % 7), from: i % 4, to: (i + 1 + (i % 3)) % 4, type: 'beat' };
    return i === size / 2
      ? { ...beat, from: 0, to: 1, versions: [1], fault: 0 }
      : { ...beat, body: `{"n":${i}}` };
  });
  return talk(said, { findings: [finding()] }, { duration_us: (size + 200) * 1000 });
}
