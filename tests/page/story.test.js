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
  assert.match(storyIn(shown, 1).text.join(''), /The first message to it arrived/);
});

test('a lost version names the pause, the delay and the damage that held it up', () => {
  const faults = [fault('lag', 'delay'), fault('noise', 'corrupt'), fault('copy', 'duplicate')];
  const shown = run({ faults, node_events: [[0, 3, 'paused']], versions: [version(1, [1, 2, 3, -1])] });
  const text = storyIn(shown).text.map((part) => (typeof part === 'string' ? part : part.name));
  assert.match(
    text.join(''),
    /Before the deadline, node 3 was paused, lag delayed messages,? and noise damaged messages\.$/,
  );
});

test('a fault on another node is no reason, and the pause of a server is one', () => {
  const faults = [{ ...fault('lag', 'delay'), parameters: { to: 1 } }, fault('frozen', 'pause')];
  const text = storyIn(run({ faults, versions: [version(1, [1, 2, 3, -1])] })).text;
  assert.match(
    text.map((part) => (typeof part === 'string' ? part : part.name)).join(''),
    /Before the deadline, frozen paused nodes\.$/,
  );
});
