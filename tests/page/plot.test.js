// The story of a finding, and who believes what.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { intervalsOf, wrongAt } from '../../src/report/page/view_intervals.js';
import { plotOf } from '../../src/report/page/plot.js';
import { runOf } from '../../src/report/page/recording.js';
import { gist } from '../../src/report/page/text.js';
import { journalOf } from '../../src/report/page/traffic.js';
import { fault, finding, run, talk, version } from './made.js';

const WRITE = { at: 100, from: 4, to: 0, type: 'broadcast' };
const NEWS = { at: 100, took: 5, from: 0, to: 1, type: 'news', versions: [1] };

/**
 * The number of the message to look at first, and those of all messages of the story.
 * @param {import('./made.js').Said[]} said
 * @param {Partial<Finding>} [changes]
 */
function storyWith(said, changes = {}, servers = false) {
  const shown = runOf(talk(said, { servers }), false);
  const { steps, suspect } = plotOf(
    journalOf(shown, /** @type {Traffic} */ (shown.traffic)),
    finding(changes),
  );
  const numbers = [...steps.keys()].map(({ number }) => number);
  return [suspect?.number, numbers.filter(Boolean).sort()];
}

test('if all tries are lost, the story is about the last one', () => {
  const lost = { ...NEWS, fault: 0 };
  const said = [WRITE, lost, { ...lost, at: 200 }, { ...lost, at: 300 }, { ...NEWS, at: 300, to: 2 }];
  assert.deepEqual(storyWith(said), [4, [1, 2, 4]]);
});

test('if a kill took the only copy, the story is about that kill', () => {
  const lost = { ...NEWS, at: 900, from: 1, to: 0, fault: 0, versions: [] };
  const made = talk([lost], { servers: true }, { versions: [version(1, [0, -1, -1, -1])] });
  const shown = runOf({ ...made, node_events: [[102_000, 0, 'down']] }, false);
  const journal = journalOf(shown, /** @type {Traffic} */ (shown.traffic));
  assert.equal(plotOf(journal, finding({ node: 0, ends_us: [[0, 102_000]] })).suspect?.body, 'n0 goes down');
  assert.equal(plotOf(journal, finding({ node: 0 })).suspect?.number, 1, 'no kill took it');
});

test('if the version comes in vain, the story has the message that overtook it', () => {
  const said = [WRITE, { ...NEWS, fault: 0 }, { ...NEWS, at: 150, versions: [2] }, { ...NEWS, at: 300 }];
  assert.deepEqual(storyWith(said), [4, [1, 2, 3, 4]]);
});

test('an answer that is lost for good matters, and one that is repeated does not', () => {
  const fetch = { at: 105, took: 5, from: 1, to: 0, type: 'fetch', versions: [1] };
  assert.equal(storyWith([WRITE, NEWS, { ...fetch, fault: 0 }])[0], 3);
  assert.equal(storyWith([WRITE, NEWS, { ...fetch, fault: 0 }, { ...fetch, at: 300 }])[0], 2);
});

test('if nobody sends the version, a message that crosses the write matters', () => {
  const answer = { at: 98, took: 5, from: 1, to: 0, type: 'thanks' };
  const other = { ...NEWS, at: 200, to: 2 };
  assert.deepEqual(storyWith([answer, WRITE, other]), [1, [1, 2, 3]]);
  assert.deepEqual(storyWith([{ ...answer, took: 1 }, WRITE, other]), [2, [2, 3]]);
});

test('among servers, the story is when the node lost packets', () => {
  const packet = { took: 1, from: 0, to: 1, type: 'UDP 7946' };
  const lost = [50, 110, 120, 130].map((at) => ({ ...packet, at, fault: 0 }));
  const said = [...lost, { ...packet, at: 140, from: 2 }, { ...packet, at: 150 }];
  assert.deepEqual(storyWith(said, {}, true), [2, [2, 4, 6]]);
});

test('a crash is about the last message that the node got', () => {
  const said = [WRITE, NEWS, { ...NEWS, at: 104 }];
  assert.deepEqual(storyWith(said, { story: 'moment', version: 0, at_us: 105_000 }), [2, [2]]);
});

test('beliefs are held against the truth, and those of a node that comes up are unknown', () => {
  const shown = run({
    nodes: 3,
    node_events: [
      [1000, 2, 'down'],
      [5000, 2, 'up'],
    ],
  });
  const intervals = intervalsOf(shown, [
    [2000, 0, 2, 0],
    [6000, 2, 0, 1],
  ]);
  assert.deepEqual(wrongAt(intervals, 0), []);
  assert.deepEqual(wrongAt(intervals, 1000), ['n0 n1 believe n2 alive, though it is down.']);
  assert.deepEqual(wrongAt(intervals, 2000), ['n1 believes n2 alive, though it is down.']);
  assert.deepEqual(wrongAt(intervals, 6000), ['n0 believes n2 dead, though it is up.']);
});

test('nobody is wrong about a node that runs, but is not yet ready', () => {
  const shown = run({
    nodes: 3,
    node_events: [
      [1000, 2, 'down'],
      [5000, 2, 'up'],
    ],
  });
  shown.traffic = /** @type {Traffic} */ (/** @type {unknown} */ ({ starts: [[2, 5000, 9000, 1]] }));
  const intervals = intervalsOf(shown, [[2000, 0, 2, 0]]);
  assert.deepEqual(wrongAt(intervals, 6000), []);
  assert.deepEqual(wrongAt(intervals, 9000), ['n0 believes n2 dead, though it is up.']);
});

test('one sentence has all whom the same nodes are wrong about', () => {
  const intervals = intervalsOf(run({ nodes: 3 }), [
    [1000, 0, 1, 0],
    [1000, 0, 2, 0],
  ]);
  assert.deepEqual(wrongAt(intervals, 1000), ['n0 believes n1 n2 dead, though they are up.']);
});

test('a short line of a log begins with what it says', () => {
  for (const [line, short] of [
    ['2361:M 01 Jan 2026 00:00:08.568 * Ready', '* Ready'],
    ['    2026/01/01 00:00:08 [INFO] serf: up', '[INFO] serf: up'],
    ['time="2026-01-01T00:00:08Z" level=info', 'level=info'],
    ['the lease expired at 00:00:08 again', 'the lease expired at 00:00:08 again'],
  ])
    assert.equal(gist(line), short);
});

test('the message that a crash quotes comes first, also if others followed it', () => {
  const said = [WRITE, NEWS, { ...NEWS, at: 101, from: 2 }, { ...NEWS, at: 102, from: 3 }];
  /** @type {Partial<Finding>} */
  const crash = { figure: 'crashes', story: 'moment', version: 0, at_us: 110_000 };
  assert.deepEqual(storyWith(said, crash), [4, [4]]);
  assert.deepEqual(storyWith(said, { ...crash, quoted: [0, 105_000] }), [2, [2, 4]]);
});

test('each fault that holds a node has words for both of its ends', () => {
  for (const kind of ['pause', 'slow', 'stall', 'skew']) {
    const shown = runOf(
      talk([WRITE], { holds: [[0, 50_000, 1, 0]] }, { faults: [fault('it', kind)] }),
      false,
    );
    assert.match(JSON.stringify(journalOf(shown, /** @type {Traffic} */ (shown.traffic))), /"n1 /, kind);
  }
});
