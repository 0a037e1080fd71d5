// The "usage" view: charts of the servers' traffic and resources over time, with one line per node.

import { colours, paperOf, strokeLine, write } from './canvas.js';
import { drawShowing, drawTimeAxis, foldedAxis, momentsOf, quietIn } from './axis.js';
import { byId, canvasById, make, refill } from './dom.js';
import { drawLane, LANE, lanesOf } from './lanes.js';

const AMOUNTS = 74; // The width of the labels on the left, in pixels.
const CHART = 88;
const MOST_LANES = 6;
const MOST_LISTED = 12; // The maximum number of nodes that get a button.

/** The resources, in the order of the columns of `traffic.usage` after the time and the node. */
const RESOURCES = [
  { name: 'Packets per second', unit: 1 },
  { name: 'Largest packet, bytes', unit: 1 },
  { name: 'Open sockets', unit: 1 },
  { name: 'Other open files', unit: 1 },
  { name: 'Threads', unit: 1 },
  { name: 'Memory, MiB', unit: 2 ** 20 },
];

/** @param {number} amount */
const amountText = (amount) => String(amount < 100 ? Number(amount.toPrecision(2)) : Math.round(amount));

/**
 * For each resource and node, a series of [time in ms, amount]. A node that is down uses 0.
 * @param {Run} run
 */
function seriesOf({ nodes, traffic, outages }) {
  const series = RESOURCES.map(() => Array.from({ length: nodes }, () => /** @type {number[][]} */ ([])));
  for (const [at, node, ...amounts] of traffic?.usage ?? []) {
    const before = series[0][node].at(-1)?.[0] ?? 0;
    amounts[0] /= Math.max(1, (at / 1000 - before) / 1000);
    amounts.forEach((amount, i) => series[i][node].push([at / 1000, amount / RESOURCES[i].unit]));
  }
  for (const { node, from } of outages) series.forEach((lines) => lines[node].push([from, 0]));
  for (const line of series.flat()) line.sort((a, b) => a[0] - b[0]);
  return series;
}

/**
 * @param {Run} run @param {number} chosen the node whose lines are bold @param {(node: number) => void} choose
 * @param {Finding} [finding]
 */
export function showUsage(run, chosen, choose, finding) {
  const series = seriesOf(run);
  const lanes = lanesOf(run).slice(0, MOST_LANES);
  const top = 32 + lanes.length * LANE;
  const canvas = canvasById('charts');
  canvas.style.height = `${top + RESOURCES.length * CHART}px`;
  const { pen, width, height } = paperOf(canvas);
  const to = Math.max(1, run.duration_us / 1000);
  // Do not fold idle periods if a finding is about resource usage, since a leak also grows during them.
  const grows = run.traffic?.findings.some(({ story }) => story === 'usage');
  const axis = foldedAxis(grows ? [] : quietIn(momentsOf(run), 0, to), { from: 0, to, left: AMOUNTS, width });
  lanes.forEach((lane, row) => drawLane(pen, axis, lane, 34 + row * LANE));

  series.forEach((lines, i) =>
    drawChart({ pen, x: axis.x, width, top: top + i * CHART }, RESOURCES[i].name, lines, chosen),
  );
  drawTimeAxis(pen, axis, 10, [20, height]);
  drawShowing(pen, axis, finding, [20, height]);
  tellUsage(series, chosen, choose);
}

/**
 * @param {{ pen: CanvasRenderingContext2D, x: (ms: number) => number, width: number, top: number }} paper
 * @param {string} name @param {number[][][]} lines @param {number} chosen
 */
function drawChart({ pen, x, width, top }, name, lines, chosen) {
  const most = lines.flat().reduce((high, [, amount]) => Math.max(high, amount), 1);
  const y = (/** @type {number} */ amount) => top + CHART - 8 - (amount / most) * (CHART - 32);
  write(pen, name, AMOUNTS, top + 10, { colour: colours.fg, size: 13, weight: 600 });
  for (const amount of [0, most]) {
    write(pen, amountText(amount), AMOUNTS - 8, y(amount), { align: 'right', size: 11 });
    Object.assign(pen, { strokeStyle: colours.line, lineWidth: 1 });
    strokeLine(pen, [AMOUNTS, y(amount)], [width, y(amount)]);
  }
  for (const node of [...lines.keys()].sort((a, b) => Number(a === chosen) - Number(b === chosen))) {
    Object.assign(
      pen,
      node === chosen
        ? { strokeStyle: colours.fg, lineWidth: 2 }
        : { strokeStyle: colours.ink, lineWidth: 1 },
    );
    pen.beginPath();
    lines[node].forEach(([ms, amount], i) => {
      if (i) pen.lineTo(x(ms), y(lines[node][i - 1][1]));
      pen.lineTo(x(ms), y(amount));
    });
    pen.stroke();
  }
}

/** @param {number[][][][]} series @param {number} chosen @param {(node: number) => void} choose */
function tellUsage(series, chosen, choose) {
  const nodes = [...series[0].keys()].filter((node) => node < MOST_LISTED || node === chosen);
  /** @param {number} node */
  const pick = (node) =>
    make(
      'button',
      { class: 'button', 'aria-pressed': String(node === chosen), onclick: () => choose(node) },
      `n${node}`,
    );
  /** @param {number[][][]} lines @param {number} i */
  const sentence = (lines, i) => {
    const amounts = lines[chosen].map(([, amount]) => amount);
    const [first, most, last] = [amounts[0], Math.max(...amounts), amounts.at(-1)].map((each) =>
      amountText(each ?? 0),
    );
    return make('p', {}, `${RESOURCES[i].name}: ${first} at first, ${last} at the end, at most ${most}.`);
  };
  const sentences = series[0][chosen].length ? series.map(sentence) : [make('p', {}, 'It was never up.')];
  refill(
    byId('amounts'),
    make('h2', {}, `Node ${chosen}`),
    ...sentences,
    make('div', { class: 'marks' }, ...nodes.map(pick)),
  );
}
