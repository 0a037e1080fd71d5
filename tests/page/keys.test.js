// What nodes serve of a key, at each moment.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { groupsAt, keysOf, lifeOfKey, servedSentence } from '../../src/report/page/keys.js';
import { run, version } from './made.js';

/** @param {number} time @param {string | null} value */
const write = (time, value) => ({ write: { time, count: 0, entries: { timeout: value } } });

/**
 * Who serves what so many ms after the start: "5s: 0 1, nothing: 2".
 * @param {Run} shown
 * @param {number} time
 */
function served(shown, time) {
  const life = lifeOfKey(shown, 'timeout');
  return groupsAt(shown, life, time)
    .map((group) => `${life.history?.writes[group.write]?.value ?? 'nothing'}: ${group.nodes.join(' ')}`)
    .join(', ');
}

test('of two values, a node serves the one that was written last, in whatever order they came', () => {
  const shown = run({
    versions: [version(1, [0, 1, 30, 40], write(100, 'old')), version(2, [5, 0, 5, 5], write(200, 'new'))],
  });
  assert.equal(served(shown, 150), 'old: 0 1, nothing: 2 3');
  assert.equal(served(shown, 225), 'new: 1, old: 0, nothing: 2 3');
  assert.equal(served(shown, 260), 'new: 0 1 2 3');
  assert.equal(served(shown, 1999), 'new: 0 1 2 3');
});

test('a late clock loses, though it wrote later', () => {
  const shown = run({
    versions: [version(1, [0, 0, 0, 0], write(300, 'ahead')), version(2, [0, 0, 0, 0], write(200, 'behind'))],
  });
  assert.equal(served(shown, 1000), 'ahead: 0 1 2 3');
});

test('who lags behind does so since a newer value was written', () => {
  const shown = run({
    versions: [version(1, [0, 0, 0, 0], write(100, 'old')), version(3, [0, 1, 1, 60], write(300, 'new'))],
  });
  const [newest, behind] = groupsAt(shown, lifeOfKey(shown, 'timeout'), 500);
  assert.deepEqual([newest.nodes, behind.nodes, behind.since], [[0, 1, 2], [3], 300]);
});

test('a node that is down serves nothing; one that lost its memory does so until it hears again', () => {
  const shown = run({
    versions: [version(1, [0, 0, 0, 0], { ...write(100, '5s'), again: [2, 40] })],
    node_events: [
      [200_000, 2, 'down'],
      [200_000, 2, 'wiped'],
      [300_000, 2, 'up'],
    ],
  });
  assert.equal(served(shown, 250), '5s: 0 1 3');
  assert.equal(served(shown, 350), '5s: 0 1 3, nothing: 2');
  assert.equal(served(shown, 600), '5s: 0 1 2 3');
});

test('a node that is paused serves nothing until it goes on', () => {
  const shown = run({ versions: [version(1, [0, 0, 0, 0], write(100, '5s'))] });
  shown.outages.push({ node: 2, state: 'paused', from: 200, to: 300 });
  assert.equal(served(shown, 250), '5s: 0 1 3');
  assert.equal(served(shown, 350), '5s: 0 1 2 3');
});

test('a deleted key is told, and versions that carry nothing have no key', () => {
  const shown = run({ versions: [version(1, [0, 1, -1, -1], write(100, null))] });
  const sentence = servedSentence(shown, lifeOfKey(shown, 'timeout'), 1000);
  assert.equal(sentence, '2 of 4 know that timeout is deleted');
  assert.deepEqual(keysOf(shown), ['timeout']);
  assert.deepEqual(keysOf(run({ versions: [version(1, [0])] })), []);
});
