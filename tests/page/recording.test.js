// What the page makes of a recording before it shows anything.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodesOff } from '../../src/report/page/recording.js';
import { letters, run, version } from './made.js';

/**
 * Whether a node is off at this time, if the `first` event happened to it at 100 ms, and then another one.
 * @param {NodeEvent} first
 * @param {NodeEvent} then
 * @param {number} later the time of the event `then`
 * @param {number} time
 */
function isOff(first, then, later, time) {
  const events = /** @type {Recording['node_events']} */ ([
    [100_000, 3, first],
    [later * 1000, 3, then],
  ]);
  return nodesOff(run({ node_events: events }), time).has(3);
}

test('a lost version, which is known late, takes its place among the others', () => {
  const { lives } = run({ versions: [version(1, [1]), version(3, [1]), version(2, [-1])] });
  assert.deepEqual(
    lives.map(({ id }) => id),
    [1, 2, 3],
  );
});

test('a node is off from when it goes until it comes back, also where it loses its memory', () => {
  assert.ok(isOff('down', 'up', 200, 150));
  assert.ok(!isOff('down', 'up', 200, 250));
  assert.ok(isOff('wiped', 'up', 200, 150), 'it went with nothing');
  assert.ok(!isOff('down', 'wiped', 200, 250), 'it came back with nothing');
  assert.ok(isOff('down', 'wiped', 100, 150), 'both in one instant: it went with nothing');
});

test('the writer comes first, also if a lower node has learned within the same tick', () => {
  const { lives } = run({ versions: [version(1, [0, 0, 5], { from: letters([1, -1, 0]) })] });
  assert.equal(lives[0].order[0], 1);
});
