// The "members" view, which plots membership views over time. Each node has a block, with its true state on
// top, and below that one stripe for each other node's view of it. Only wrong views have a strong colour.

import { colours, paperOf, strokeLine, write } from './canvas.js';
import { drawShowing, drawTimeAxis, foldedAxis, momentsOf, quietIn } from './axis.js';
import { byId, canvasById, make, refill } from './dom.js';
import { drawLane, LANE, lanesOf } from './lanes.js';
import { VIEW_STATES, wrongAt } from './view_intervals.js';
import { counted, instant } from './text.js';

const NAMES = 74; // The width of the labels on the left, in pixels.
const TRUTH = 12;
const BETWEEN = 12;
const ABOVE = 26; // The height of the time axis, in pixels.
const MOST_WRONG = 12; // The maximum number of sentences on wrong views.
const MOST_CHANGES = 5;

/** The height of one stripe, and of a node's block. @param {number} nodes */
function sizesOf(nodes) {
  const stripe = Math.max(12 / nodes, Math.min(14, (520 / nodes - TRUTH - BETWEEN) / Math.max(1, nodes - 1)));
  return { stripe, block: TRUTH + 2 + stripe * (nodes - 1) + BETWEEN };
}

/** @param {Run} run */
function membershipAxis(run) {
  const to = Math.max(1, run.duration_us / 1000);
  return foldedAxis(quietIn(momentsOf(run), 0, to), {
    from: 0,
    to,
    left: NAMES,
    width: byId('membership').clientWidth,
  });
}

/** The time in µs at the horizontal position `x` of the canvas. @param {Run} run @param {number} x */
export const membershipTime = (run, x) => membershipAxis(run).time(x) * 1000;

/** @param {Run} run @param {ViewInterval[][][]} intervals @param {number} time @param {Finding} [finding] */
export function showMembership(run, intervals, time, finding) {
  const lanes = lanesOf(run);
  const top = ABOVE + lanes.length * LANE + 6;
  const canvas = canvasById('membership');
  canvas.style.height = `${Math.ceil(top + run.nodes * sizesOf(run.nodes).block)}px`;
  const { pen, height } = paperOf(canvas);
  const scale = membershipAxis(run);

  lanes.forEach((lane, row) => drawLane(pen, scale, lane, ABOVE + 8 + row * LANE));
  intervals.forEach((row, about) =>
    drawBlock({ pen, run, scale }, row, about, top + about * sizesOf(run.nodes).block),
  );
  drawTimeAxis(pen, scale, 10, [ABOVE - 6, height]);
  drawShowing(pen, scale, finding, [ABOVE - 6, height]);
  pen.strokeStyle = colours.fg;
  pen.lineWidth = 1.5;
  strokeLine(pen, [scale.x(time / 1000), ABOVE - 6], [scale.x(time / 1000), height]);
  describeViews(run, wrongAt(intervals, time), time);
}

/**
 * @param {{ pen: CanvasRenderingContext2D, run: Run, scale: Pick<Scale, 'x' | 'to'> }} paper
 * @param {ViewInterval[][]} row @param {number} about @param {number} top
 */
function drawBlock({ pen, run, scale: { x, to } }, row, about, top) {
  const { stripe } = sizesOf(run.nodes);
  /** @param {string} colour @param {number} from ms @param {number} until @param {number} y @param {number} tall */
  const bar = (colour, from, until, y, tall) => {
    pen.fillStyle = colours[colour];
    if (until > from) pen.fillRect(x(from), y, Math.max(1, x(Math.min(to, until)) - x(from)), tall);
  };
  write(pen, `n${about}`, 0, top + TRUTH / 2, { colour: colours.fg, size: 13, weight: 600 });
  write(pen, 'truth', NAMES - 8, top + TRUTH / 2, { align: 'right', size: 11 });
  bar('ink', 0, to, top + 4, TRUTH - 8);
  for (const { node, from, to: until } of run.outages) if (node === about) bar('fg', from, until, top, TRUTH);
  for (const [from, until, node, fault] of run.traffic?.holds ?? [])
    if (node === about) bar(`fault-${fault % 6}`, from / 1000, until / 1000, top + 1, TRUTH - 2);
  for (const [at, node] of run.traffic?.changes ?? []) if (node === about) drawChange(pen, x(at / 1000), top);
  [...row.keys()]
    .filter((node) => node !== about)
    .forEach((node, place) => {
      const y = top + TRUTH + 2 + place * stripe;
      if (stripe >= 11) write(pen, `by n${node}`, NAMES - 8, y + stripe / 2, { align: 'right', size: 11 });
      row[node].forEach(({ from, state }, i) => {
        const until = (row[node][i + 1]?.from ?? Infinity) / 1000;
        if (state) bar(VIEW_STATES[state][0], from / 1000, until, y, stripe > 4 ? stripe - 1 : stripe);
      });
    });
}

/**
 * Draws a triangle above a node's true state, to mark a step that acted on the node.
 * @param {CanvasRenderingContext2D} pen @param {number} x @param {number} top
 */
function drawChange(pen, x, top) {
  pen.fillStyle = colours.fg;
  pen.fill(new Path2D(`M${x} ${top - 1} l-4 -7 h8 z`));
}

/** Sentences on the latest steps that acted on nodes before `time`. @param {Run} run @param {number} time */
const changesUntil = (run, time) =>
  (run.traffic?.changes ?? [])
    .filter(([at]) => at <= time)
    .slice(-MOST_CHANGES)
    .map(([at, node, words]) => `▼ At ${instant(at)}, n${node} ${words}.`);

/** @param {Run} run @param {string[]} wrong @param {number} time */
function describeViews(run, wrong, time) {
  const title = `At ${instant(time)}, ${wrong.length ? 'some nodes are wrong' : 'all nodes that are up are right'}`;
  const more = wrong.length > MOST_WRONG ? [`And ${counted(wrong.length - MOST_WRONG, 'more case')}.`] : [];
  refill(
    byId('wrong'),
    make('h2', {}, title),
    ...[...wrong.slice(0, MOST_WRONG), ...more, ...changesUntil(run, time)].map((text) =>
      make('p', {}, text),
    ),
  );
  /** @param {string} colour @param {string} text */
  const key = (colour, text) =>
    make('span', {}, make('i', { class: 'swatch', style: `background: var(--${colour})` }), text);
  const believed = Object.values(VIEW_STATES).map(([colour, text]) => key(colour, text));
  refill(
    byId('membership-marks'),
    make('span', { class: 'marks' }, 'Truth:', key('ink', 'up'), key('fg', 'down')),
    make('span', { class: 'marks' }, 'Believed:', ...believed),
  );
  Object.assign(byId('membership'), {
    ariaValueMin: '0',
    ariaValueMax: String(run.duration_us),
    ariaValueNow: String(time),
    ariaValueText: title,
  });
}
