// Lanes: one horizontal line per fault on a time axis, which shows when the fault was active.

import { colourOf, drawMark, lookOf, strokeLine, write } from './canvas.js';
import { shortened } from './text.js';

export const LANE = 20;

/**
 * A lane for each fault, and one for nodes that the user of a live cluster stopped manually.
 * @param {Run} run
 * @returns {Lane[]}
 */
export function lanesOf(run) {
  const lanes = run.faults.map((fault, look) => ({
    name: fault.name,
    look,
    windows: changesOf(run, look) ?? windowsOf(fault, run.outages),
  }));
  const byHand = run.outages.filter(
    ({ from }) => run.live && !run.faults.some((fault) => fault.on_nodes && covers(fault, from)),
  );
  lanes.push({ name: 'stopped by hand', look: lookOf(run, -1), windows: merged(byHand) });
  const since = run.live ? run.duration_us / 1000 - stretchOf(run) : 0;
  return lanes.filter((lane) => lane.windows.some(([, to]) => to > since));
}

/**
 * Whether this time is in a window of the fault, or at one of its ends.
 * @param {Fault} fault
 * @param {number} time
 */
const covers = ({ windows }, time) =>
  windows.some(([from, to]) => from / 1000 <= time && time <= (to ?? Infinity) / 1000);

/**
 * The time span to show, in ms: the whole run, or the latest part of a live run. That part is long enough to
 * include lost versions, which are known only after their deadline.
 * @param {Run} run
 */
export function stretchOf({ live, interval_us, deadline_us, duration_us }) {
  return live ? Math.max(24e6, 30 * interval_us, 2 * deadline_us) / 1000 : Math.max(1, duration_us / 1000);
}

/**
 * The intervals in which a fault was active. A fault that takes nodes down lasts until they are back.
 * @param {Fault} fault
 * @param {Outage[]} outages
 * @returns {Lane['windows']}
 */
function windowsOf(fault, outages) {
  const takesDown = fault.kind === 'kill' || fault.kind === 'churn';
  const own = outages.filter(({ from }) => takesDown && covers(fault, from));
  return own.length ? merged(own) : fault.windows.map(([from, to]) => [from / 1000, (to ?? Infinity) / 1000]);
}

/**
 * The times at which a fault acted on the nodes of a program, each extended by the outage that it started.
 * Null if it acted on none.
 * @param {Run} run
 * @param {number} look
 */
function changesOf({ traffic, outages }, look) {
  const own = (traffic?.changes ?? []).filter((change) => change[3] === look);
  const spans = own.map(([at, node]) => {
    const outage = outages.find((each) => each.node === node && Math.round(each.from * 1000) === at);
    return outage ?? { from: at / 1000, to: at / 1000 };
  });
  return own.length ? merged(spans) : null;
}

/**
 * Merges overlapping intervals, which must be sorted by their start.
 * @param {{ from: number, to: number }[]} outages @returns {Lane['windows']}
 */
function merged(outages) {
  /** @type {Lane['windows']} */
  const windows = [];
  for (const { from, to } of outages) {
    const last = windows.at(-1);
    if (last && from <= last[1]) last[1] = Math.max(last[1], to);
    else windows.push([from, to]);
  }
  return windows;
}

/**
 * Draws a lane: a line over each active interval, labelled with the fault's name at the first one.
 * @param {CanvasRenderingContext2D} pen
 * @param {{ from: number, to: number, width: number, x: (time: number) => number }} scale
 * @param {Lane} lane
 * @param {number} y
 */
export function drawLane(pen, { from, to, width, x }, { name, look, windows }, y) {
  const seen = windows
    .filter(([opens, closes]) => closes > from && opens < to)
    .map(([opens, closes]) => [x(Math.max(from, opens)), x(Math.min(to, closes))]);
  if (!seen.length) return;
  const text = shortened(name, 40);
  write(pen, '', 0, 0, { weight: 600 });
  const room = pen.measureText(text).width + 24;
  const [start, end] = seen[0];
  const label = Math.min(end - start > room + 26 ? start + 12 : end + 6, width - room);
  pen.strokeStyle = colourOf(look);
  pen.globalAlpha = 0.55;
  pen.lineWidth = 2;
  for (const [a, b] of seen) {
    if (a < label) strokeLine(pen, [a + 2, y], [Math.max(a + 2, Math.min(b, label) - 2), y]);
    if (b > label + room) strokeLine(pen, [Math.max(a, label + room) + 2, y], [b - 2, y]);
  }
  pen.globalAlpha = 1;
  pen.lineWidth = 1.8;
  drawMark(pen, look, label + 7, y, 3.5);
  write(pen, text, label + 17, y + 0.5, { colour: colourOf(look), weight: 600 });
}
