// The story of a version names only nodes and messages that the recording has.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fate, headline } from '../../src/report/page/sentences.js';
import { storyOf } from '../../src/report/page/story.js';
import { fault, run, version } from './made.js';

const WRITE = { time: 0, count: 0, entries: { key1: '6' } };

/** Each entry stands for 1,000 nodes. @param {number[]} learned @param {Partial<Version>} changes */
const large = (learned, changes) =>
  run({
    nodes: 4000,
    weight: 1000,
    versions: [version(1, learned, { from: '', required: 4000, ...changes })],
  });

/** @param {Run} shown @param {number} [node] */
const storyIn = (shown, node = -1) => storyOf(shown, shown.lives[0], node);

test('the last node holds a version at the instant of its commit', () => {
  const shown = run({ tick_us: 1, versions: [version(1, [1, 2, 3, 9], { committed_us: 100_009 })] });
  assert.match(storyIn(shown).title, /reached everyone/);
});

test('a share of a large cluster is no node', () => {
  assert.equal(storyIn(large([1, 2, 3, -1], { holding: 3999 })).title, 'One node never received version 1');
  assert.match(storyIn(large([1, 2, 3, 4], { write: WRITE })).text.join(''), /^A node set key1/);
});

test('a version that reached less than one share has reached some nodes', () => {
  const shown = large([-1, -1, -1, -1], { holding: 2 });
  assert.equal(headline(shown), 'The only version missed 3\u202f998 of 4\u202f000 nodes');
  assert.equal(storyIn(shown).title, '3\u202f998 nodes never received version 1');
  assert.equal(fate(shown, shown.lives[0]), 'version 1, lost, reached 2 of 4\u202f000 nodes');
});

test('no message brings a version to its writer', () => {
  const shown = run({ versions: [version(1, [0, 2, 3, 4], { write: WRITE })] });
  assert.doesNotMatch(storyIn(shown, 0).text.join(''), /message/);
});

/** @param {Story} story */
const plain = ({ title, text }) =>
  `${title}. ${text.map((part) => (typeof part === 'string' ? part : part.name)).join('')}`;

/** @param {string[]} without @param {number[]} saves @returns {Remedy} */
const remedy = (without, saves) => ({ with: '', without, saves, loses: [], messages: 1 });

test('a late node is named, with all messages to it', () => {
  /** @type {Fates} */
  const fates = [
    [0, [0, 4, 0, 0]],
    ['under_way', [0, 5, 0, 0]],
  ];
  const lost = { end: /** @type {const} */ ('lost'), committed_us: null, late: [1], fates };
  assert.equal(
    plain(storyIn(run({ versions: [version(1, [1, 150, 3, 4], lost)] }))),
    'Version 1 came too late to node 1. It took 1.50 s. The deadline is 1.00 s. Nine messages were sent to it: five missed the deadline and wifi dropped four.',
  );
  assert.equal(
    plain(storyIn(run({ versions: [version(1, [1, 150, 3, -1], lost)] }))),
    'Node 3 never received version 1. No message was sent to it. Node 1 received it after the deadline.',
  );
});

test('a fault is a cause only if the run without it keeps the version', () => {
  const shown = (/** @type {Remedy[]} */ remedies) =>
    run({
      faults: [fault('crash', 'kill'), fault('nap', 'pause'), fault('lag', 'delay')],
      node_events: [
        [110_000, 0, 'paused'],
        [160_000, 0, 'resumed'],
      ],
      versions: [version(1, [1, 2, 3, -1])],
      remedies,
    });
  const sentence = (/** @type {Remedy[]} */ ...remedies) =>
    plain(storyIn(shown(remedies))).split('to it.')[1];
  assert.equal(sentence(), '');
  assert.equal(
    sentence(remedy(['crash'], [1]), remedy(['nap'], [2]), remedy([], [1])),
    ' Without crash, the same run does not lose it.',
  );
  assert.equal(
    sentence(remedy(['crash', 'lag'], [1])),
    ' Without crash and lag, the same run does not lose it.',
  );
});
