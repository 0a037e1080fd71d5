// Where nodes stand in the disc.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { areApart, bordersOf, placesOf } from '../../src/report/page/places.js';
import { fault, run, version } from './made.js';

const NODES = 24;
const learned = [...Array(NODES).keys()];
/**
 * @param {number} from
 * @param {number} to
 */
const nodes = (from, to) => learned.slice(from, to + 1);

/** @param {Fault[]} faults */
function placesWith(faults) {
  const shown = run({ nodes: NODES, faults, versions: [version(1, learned)] });
  return placesOf(shown, shown.lives[0]);
}

test('who heard first stands in the middle, and nobody outside', () => {
  const { x, y } = placesWith([]);
  const distances = learned.map((node) => Number(Math.hypot(x[node], y[node]).toFixed(6)));
  assert.deepEqual(
    distances,
    [...distances].sort((a, b) => a - b),
  );
  assert.ok(distances[NODES - 1] <= 1);
});

test('nodes that are cut from each other stand apart, on as many sides as there are', () => {
  const halves = { ...fault('split', 'partition'), sides: [[nodes(0, 11), nodes(12, 23)]] };
  const { x, sectors } = placesWith([halves]);
  assert.equal(sectors.length, 2);
  assert.ok(nodes(0, 11).every((node) => x[node] < 0) && nodes(12, 23).every((node) => x[node] > 0));

  const pairs = {
    ...halves,
    sides: [
      [nodes(0, 5), nodes(6, 11)],
      [nodes(12, 17), nodes(18, 23)],
    ],
  };
  const four = placesWith([pairs]).sectors;
  const borders = four.map((sector, i) => areApart([pairs], sector, four[(i + 1) % 4]));
  assert.deepEqual(
    borders,
    [true, false, true, false],
    'only the two sides of a pair are cut from each other',
  );
});

test('a partition that is not open leaves the disc whole', () => {
  const healed = {
    ...fault('split', 'partition'),
    sides: [[nodes(0, 11), nodes(12, 23)]],
    windows: /** @type {Fault['windows']} */ ([[0, 50_000]]),
  };
  assert.equal(placesWith([healed]).sectors.length, 1);
});

test('in a running cluster nodes keep their places, and a cut passes between them', () => {
  const halves = { ...fault('split', 'partition'), sides: [[nodes(0, 11), nodes(12, 23)]] };
  const versions = [version(1, learned), version(2, learned.toReversed())];
  const [calm, cut] = [[], [halves]].map((faults, i) => {
    const live = { ...run({ nodes: NODES, faults, versions }), live: true };
    return placesOf(live, live.lives[i]);
  });
  assert.deepEqual([cut.x, cut.y], [calm.x, calm.y]);
  assert.ok(nodes(0, 11).every((node) => cut.x[node] < 0) && nodes(12, 23).every((node) => cut.x[node] > 0));
  assert.deepEqual(
    bordersOf(cut, halves).map((angle) => Math.sin(angle).toFixed(3)),
    ['-1.000', '1.000'],
  );
});
