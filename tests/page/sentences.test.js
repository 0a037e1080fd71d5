// Each sentence is tested with a run that makes it true, and similar sentences with runs that would make it
// false.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  gossipSentence,
  headline,
  interruptionSentence,
  keysSentence,
  momentSentence,
  progressSentence,
  summary,
  verdictSentence,
} from '../../src/report/page/sentences.js';
import { storyOf } from '../../src/report/page/story.js';
import { fault, losses, run, version } from './made.js';

const ALL = [1, 2, 3, 4];
const THREE = [1, 2, 3, -1];
const NONE = [-1, -1, -1, -1];

/**
 * The story of the only version, as plain text.
 * @param {Partial<Recording>} changes
 * @param {number} [node]
 */
function story(changes, node = -1) {
  const shown = run(changes);
  const { title, text } = storyOf(shown, shown.lives[0], node);
  return `${title}. ${text.map((part) => (typeof part === 'string' ? part : part.name)).join('')}`;
}

/** @type {[string, Partial<Recording>][]} */
const HEADLINES = [
  ['No version was published', {}],
  ['One version reached all 4 nodes in 40 ms', { versions: [version(1, ALL)] }],
  ['The only version missed 1 of 4 nodes', { versions: [version(1, THREE)] }],
  ['The only version reached no node', { versions: [version(1, NONE)] }],
  ['Both versions reached all 4 nodes', { versions: [version(1, ALL), version(2, ALL)] }],
  ['Neither version reached all 4 nodes', { versions: [version(1, THREE), version(2, NONE)] }],
  ['All 3 versions reached all 4 nodes', { versions: [version(1, ALL), version(2, ALL), version(3, ALL)] }],
  [
    '2 of 3 versions reached all 4 nodes',
    { versions: [version(1, ALL), version(2, THREE), version(3, ALL)] },
  ],
  [
    'None of 3 versions reached all 4 nodes',
    { versions: [version(1, THREE), version(2, THREE), version(3, NONE)] },
  ],
  [
    'Both versions reached every node that was up',
    { commit: 'alive', versions: [version(1, ALL), version(2, ALL)] },
  ],
  ['Both versions reached the only node', { nodes: 1, versions: [version(1, [1]), version(2, [1])] }],
  ['1 of 2 versions reached both nodes', { nodes: 2, versions: [version(1, [1, 2]), version(2, [1, -1])] }],
  ['One version on the way', { versions: [version(1, THREE, { end: 'open' })] }],
  [
    'One version reached all 4\u202f000 nodes in 40 ms',
    { nodes: 4000, weight: 1000, versions: [version(1, ALL)] },
  ],
  [
    'The only version missed 7 of 4\u202f000 nodes',
    {
      nodes: 4000,
      weight: 1000,
      versions: [version(1, ALL, { end: 'lost', committed_us: null, required: 4000, holding: 3993 })],
    },
  ],
];

test('the headline says how many versions reached whom', () => {
  for (const [sentence, changes] of HEADLINES) assert.equal(headline(run(changes)), sentence);
});

/** @type {[string, string, Record<string, string | number>][]} */
const GOSSIP = [
  [
    'A node that gets a version sends it to three random nodes, five times, 200 ms apart.',
    'push',
    { fanout: 3, rounds: 5, interval: '200ms' },
  ],
  [
    'A node that gets a version sends it to one random node, once.',
    'push',
    { fanout: 1, rounds: 1, interval: '1s' },
  ],
  [
    'A node that gets a version sends it to two random nodes, twice, a second apart.',
    'push',
    { fanout: 2, rounds: 2, interval: '1s' },
  ],
  ['A node that gets a version does not forward it.', 'push', { fanout: 2, rounds: 0, interval: '1s' }],
  [
    'Every second, each node asks three random nodes for updates, until too many know it already.',
    'rumor',
    { fanout: 3, interval: '1s', direction: 'pull' },
  ],
  [
    'Every 50 ms, each node compares what it holds with one random node, and both send what the other lacks.',
    'anti-entropy',
    { fanout: 1, interval: '50ms', direction: 'push-pull' },
  ],
];

test('how a program gossips is not guessed', () => {
  assert.equal(summary(run({ gossip: null })), '');
});

test('gossip is explained by its own parameters', () => {
  for (const [sentence, protocol, parameters] of GOSSIP)
    assert.equal(gossipSentence({ protocol, parameters }), sentence);
});

test('the verdict comes with the expectation that decided it', () => {
  const expectations = [
    { that: 'lost == 0', verdict: 'pass', why: 'it is 0' },
    { that: 'coverage >= 90%', verdict: 'fail', why: 'it is 75%' },
  ];
  assert.equal(
    verdictSentence(run({ verdict: 'fail', expectations })),
    'Failed: coverage >= 90% (it is 75%).',
  );
  assert.equal(
    verdictSentence(run({ verdict: 'pass', expectations: [expectations[0]] })),
    'As expected, lost == 0.',
  );
  assert.equal(
    verdictSentence(run({ verdict: 'inconclusive', reasons: ['"wifi" never hit'] })),
    'Inconclusive: "wifi" never hit.',
  );
  assert.equal(verdictSentence(run({})), '');
});

test('a warning decides no verdict', () => {
  const expectations = [{ that: 'coverage >= 90%', verdict: 'fail', why: 'it is 75%' }];
  const warning = { that: 'lost == 0', verdict: 'fail', why: 'it is 3', warns: true };
  assert.equal(
    verdictSentence(run({ verdict: 'pass', expectations: [warning] })),
    'Passed, with a warning: lost == 0 (it is 3).',
  );
  assert.match(
    verdictSentence(run({ verdict: 'fail', expectations: [warning, ...expectations] })),
    /coverage/,
  );
  assert.equal(verdictSentence(run({ verdict: 'pass', expectations: [] })), '');
});

test('an interrupted run says when, and what was on its way', () => {
  const open = version(2, THREE, { end: 'open' });
  assert.equal(
    interruptionSentence(run({ interrupted: true, versions: [version(1, ALL), open] })),
    'Interrupted after 2.00 s, with one version on the way.',
  );
  assert.equal(
    interruptionSentence(run({ interrupted: true, versions: [version(1, ALL)] })),
    'Interrupted after 2.00 s.',
  );
  assert.equal(interruptionSentence(run({ versions: [open] })), '');
});

test('a lost version names the nodes that missed it, and what became of their messages', () => {
  /** @type {Fates} */
  const fates = [
    [0, [0, 0, 0, 2]],
    [1, [0, 0, 0, 1]],
    ['rejected', [0, 0, 1, 0]],
    ['refused', [2, 0, 0, 0]],
  ];
  assert.equal(
    story({ versions: [version(1, THREE, { fates })] }),
    'Node 3 never received version 1. Three messages were sent to it: wifi dropped two and split dropped one.',
  );
  assert.equal(
    story({ versions: [version(1, [1, 2, -1, 4], { fates })] }),
    'Node 2 never received version 1. One message was sent to it: it was damaged.',
  );
  assert.equal(
    story({ versions: [version(1, [1, 2, -1, -1], { fates })] }),
    'Nodes 2 and 3 never received version 1. Four messages were sent to them: wifi dropped two, split dropped one and one was damaged.',
  );
  assert.equal(
    story({ versions: [version(1, NONE, { fates })] }),
    'Version 1 reached no node. The initiator sent six messages: wifi dropped two, two came while their receivers were down, split dropped one and one was damaged.',
  );
});

test('dropped messages count though there are too many to draw each', () => {
  const unshown = /** @type {Unshown} */ ([
    [-1, [0, 0, 0, 2]],
    [0, [9, 9, 1, 3]],
  ]);
  assert.equal(
    story({ versions: [version(1, ALL, { losses: losses([1, 0, 3, 0]), unshown })] }, 3),
    'Node 3 received version 1 after 40 ms. Six earlier messages to it never came: wifi dropped four and two came while the node was down.',
  );
});

test('dead nodes count as missing only where all nodes must hold a version', () => {
  const dead = {
    node_events: /** @type {Recording['node_events']} */ ([[50_000, 3, 'down']]),
    faults: [fault('crash', 'kill')],
  };
  assert.equal(
    story({ ...dead, versions: [version(1, THREE, { fates: [['refused', [0, 0, 0, 1]]] })] }),
    'Node 3 never received version 1. One message was sent to it: it came while the node was down. It was down to the end.',
  );
  const alive = version(1, THREE, { end: 'committed', committed_us: 130_000 });
  assert.equal(
    story({ ...dead, commit: 'alive', versions: [alive] }),
    'Version 1 reached all that were up in 30 ms. 12 messages, 3 a node.',
  );
  assert.equal(
    story({ ...dead, commit: 'alive', versions: [version(1, [1, 2, -1, -1])] }),
    'Node 2 never received version 1. No message was sent to it.',
  );
});

test('a running cluster says which versions wait, whatever their numbers', () => {
  /** @param {Backlog} backlog */
  const shown = (backlog) => ({
    ...run({ backlog, node_events: [[0, 2, 'paused']], versions: [version(1, ALL), version(777, ALL)] }),
    live: true,
  });
  assert.equal(headline(shown({ versions: 1, stuck: 0, awaited: [] })), 'Both versions reached all 4 nodes');
  assert.match(headline(shown({ versions: 5, stuck: 0, awaited: [] })), /; five are on the way$/);
  const stuck = shown({ versions: 2, stuck: 2, awaited: [2] });
  assert.equal(headline(stuck), 'Two versions wait for node 2, which is paused');
  assert.match(summary(stuck), /^Both versions reached/);
});

test('a fault says its target, its values, and whether it has begun', () => {
  const lag = { ...fault('lag', 'delay'), parameters: { delay: '100ms', at: '9s' } };
  assert.equal(keysSentence(lag), 'all nodes, delay = 100ms');
  assert.equal(keysSentence({ ...lag, parameters: { to: '[1, 2]' } }), 'to = [1, 2]');
  assert.equal(progressSentence({ ...lag, windows: [], next_us: 9e6 }), 'begins at 9.00 s');
  assert.equal(progressSentence({ ...lag, windows: [[9e6, null]] }), 'since 9.00 s');
  assert.equal(
    progressSentence({ ...fault('crash', 'kill'), windows: [[1e6, null]], next_us: 2e6, victims: [3] }),
    'acted at 1.00 s, again at 2.00 s; hit node 3',
  );
});

test('a node that was wiped knows no more until it hears again', () => {
  const wiped = {
    node_events: /** @type {Recording['node_events']} */ ([
      [200_000, 0, 'down'],
      [300_000, 0, 'wiped'],
    ]),
  };
  const forgot = run({ ...wiped, versions: [version(1, ALL, { end: 'lost', committed_us: null })] });
  assert.deepEqual(forgot.lives[0].missing, [0]);
  assert.match(
    story({ ...wiped, versions: [version(1, ALL, { end: 'lost', committed_us: null })] }),
    /^Node 0 forgot version 1\..* After 200 ms it lost its state, and never received it again\.$/,
  );
  const again = run({ ...wiped, versions: [version(1, ALL, { committed_us: 500_000, again: [0, 40] })] });
  const life = again.lives[0];
  assert.equal(momentSentence(again, life, 150), '150 ms: 4 of 4 know');
  assert.equal(momentSentence(again, life, 250), '250 ms: 3 of 4 know');
  assert.equal(momentSentence(again, life, 400), '400 ms: everyone knows');
});

test('where nodes forgot, nobody says that they never heard', () => {
  const events = /** @type {Recording['node_events']} */ ([[200_000, 0, 'wiped']]);
  const shown = run({ node_events: events, versions: [version(1, THREE)] });
  assert.equal(momentSentence(shown, shown.lives[0], 900), 'It ends here: 2 without it');
  assert.equal(storyOf(shown, shown.lives[0], -1).title, 'Nodes 0 and 3 ended without version 1');
});

test('a version that all nodes heard too late is lost, and nobody missed it', () => {
  assert.equal(
    story({ versions: [version(1, [1, 2, 3, 150], { end: 'lost', committed_us: null })] }),
    'Version 1 came too late. It took 1.50 s. The deadline is 1.00 s.',
  );
});

test('the commit latency counts lost versions as infinitely late', () => {
  assert.match(
    summary(run({ commit_latency_us: { p50: 412, p90: 1_234_000, p99: null } })),
    /^Commit latency: p50 0.412 ms, p90 1.23 s, p99 lost\./,
  );
  assert.doesNotMatch(summary(run({ commit_latency_us: null })), /latency/);
});
