// The column chart: one column per version, on the same time axis as the faults. A column's height is the
// commit latency, and its shading shows the share of nodes reached over time. Lost versions are grey, framed,
// numbered and of full height.

import { drawTimeAxis, foldedAxis, momentsOf, quietIn } from './axis.js';
import { colourOf, colours, greys, paperOf, Picture, SHADES, shades, strokeLine, write } from './canvas.js';
import { stepOf } from './climb.js';
import { drawLane, lanesOf, LANE, stretchOf } from './lanes.js';
import { stage } from './stage.js';
import { axisTime } from './text.js';

const TOP_ROOM = 20; // The margin for the numbers of lost versions, in pixels.
const AXIS = 34;
const START = 56;
const THINNEST = 4;
const WIDEST = 44;

const finished = new Picture();
/** @type {{ life: Life, x: number }[]} */
let drawn = [];

/** The height that the canvas needs. @param {Run} run */
export const heightOf = (run) => 190 + lanesOf(run).length * LANE;

/** @param {HTMLCanvasElement} canvas @param {number} now ms since the run began; only for a live run */
export function drawColumns(canvas, now) {
  const { run, life } = stage;
  const paper = paperOf(canvas);
  if (!paper.width) return;
  const scale = scaleOf(run, paper, now);
  if (run.live) drawAll(paper, scale);
  else finished.show(`${run.lives.length} ${run.longest}`, paper, (own) => drawAll(own, scale));
  const time = life?.history ? life.published + stage.moment : (life?.published ?? -1);
  const shown =
    drawn.find((column) => column.life === life) ?? drawn.findLast((column) => column.life.published <= time);
  if (shown && (life?.history || run.lives.some((other) => other === life)))
    drawPointer(paper.pen, shown.x + scale.column / 2, scale.base);
}

/** The version of the last column that starts at or before `x`. @param {number} x */
export const lifeAt = (x) => (drawn.findLast((column) => column.x <= x) ?? drawn[0])?.life;

/** The start and the length of the period in which versions were published, in ms. @param {Run} run */
function publishingOf({ lives, interval_us }) {
  const [first, last] = [lives[0]?.published ?? 0, lives.at(-1)?.published ?? 0];
  const from = first < (last - first) / 5 ? 0 : first;
  return [from, Math.max(1, last + interval_us / 1000 - from)];
}

/** @param {Run} run @param {Paper} paper @param {number} now @returns {Scale} */
function scaleOf(run, { width, height }, now) {
  const [from, stretch] = run.live ? [now - stretchOf(run), stretchOf(run)] : publishingOf(run);
  const base = height - AXIS + 6 - lanesOf(run).length * LANE;
  const to = from + stretch;
  const axis = foldedAxis(run.live ? [] : quietIn(momentsOf(run), from, to), {
    from,
    to,
    left: START,
    width,
  });
  const interval = ((run.interval_us / 1000) * (width - START)) / axis.shown;
  const column = Math.min(WIDEST, Math.max(THINNEST - 1, interval - (width > 700 ? 3 : 1)));
  return {
    ...axis,
    base,
    column,

    y: (age) => base - (age / (run.longest * 1.04)) * (base - TOP_ROOM),
  };
}

/** @param {Paper} paper @param {Scale} scale */
function drawAll({ pen, width, height }, scale) {
  const { run } = stage;
  const lanes = lanesOf(run);
  lanes.forEach((lane, row) => drawBands(pen, scale, lane, row));
  drawAxes(pen, scale, run);
  pen.save();
  pen.beginPath();
  pen.rect(START, 0, width - START, height);
  pen.clip();
  drawn = columnsOf(run, scale);
  for (const { life, x } of drawn) drawColumn(pen, scale, life, x);
  drawNumbers(pen, scale);
  pen.restore();
  lanes.forEach((lane, row) => drawLane(pen, scale, lane, scale.base + AXIS + row * LANE));
}

/**
 * Positions the columns. If several versions fall on one position, only the worst is drawn.
 * @param {Run} run
 * @param {Scale} scale
 */
function columnsOf(run, { from, to, x, column }) {
  /** @type {Map<number, { life: Life, x: number }>} */
  const places = new Map();
  const crowded = column < THINNEST;
  for (const life of run.lives) {
    if (life.published < from - 2000 || life.published > to) continue;
    const at = crowded ? Math.floor(x(life.published) / THINNEST) * THINNEST : x(life.published);
    const there = places.get(at);
    if (!there || badness(life) > badness(there.life)) places.set(at, { life, x: at });
  }
  return [...places.values()];
}

/** @param {Life} life */
const badness = (life) => (life.end === 'lost' ? 1e12 - life.reached : life.span);

/** @param {CanvasRenderingContext2D} pen @param {Scale} scale @param {Life} life @param {number} x */
function drawColumn(pen, { base, y, column }, life, x) {
  const nodes = life.times.length;
  const top = life.end === 'lost' ? TOP_ROOM : y(life.span);
  const fills = life.end === 'lost' ? greys : shades;
  pen.fillStyle = fills[0];
  if (life.reached) pen.fillRect(x, top, column, base - top);
  for (let shade = 1; shade <= SHADES; ++shade) {
    const place = Math.ceil((nodes * shade) / SHADES) - 1;
    if (place >= life.reached) break;
    const bottom = Math.max(top, y(life.times[place]));
    pen.fillStyle = fills[shade];
    pen.fillRect(x, top, column, bottom - top);
  }
  if (life.end !== 'lost') return;
  pen.strokeStyle = pen.fillStyle = colours.fg;
  pen.lineWidth = 2;
  if (column > 4) pen.strokeRect(x + 1, TOP_ROOM + 1, column - 2, base - TOP_ROOM - 1);
  else {
    pen.fillRect(x, TOP_ROOM - 5, column, 5);
    pen.fillRect(x + column / 2 - 0.5, TOP_ROOM, 1, base - TOP_ROOM);
  }
}

/**
 * Writes the numbers of lost versions where there is room.
 * @param {CanvasRenderingContext2D} pen
 * @param {Scale} scale
 */
function drawNumbers(pen, { column }) {
  let free = 0;
  for (const { life, x } of drawn) {
    if (life.end !== 'lost') continue;
    const half = pen.measureText(String(life.id)).width / 2;
    const middle = Math.max(START + half, x + column / 2);
    if (middle - half < free) continue;
    write(pen, String(life.id), middle, TOP_ROOM - 10, {
      colour: colours.fg,
      align: 'center',
      size: 11,
      weight: 600,
    });
    free = middle + half + 4;
  }
}

/**
 * Shows the colour of a fault behind the columns while the fault is open. A fault that is always open gets no
 * colour, since it would colour everything.
 * @param {CanvasRenderingContext2D} pen
 * @param {Scale} scale
 * @param {Lane} lane
 * @param {number} row
 */
function drawBands(pen, { from, to, base, x, width }, { windows, look }, row) {
  pen.fillStyle = colourOf(look);
  pen.globalAlpha = 0.09;
  const first = stage.run.lives.find((life) => life.published >= from)?.published ?? to;
  for (const [opens, closes] of windows) {
    const [start, end] = [Math.max(from, opens), Math.min(to, closes)];
    if (end <= start || (opens <= first && closes >= to)) continue;
    pen.fillRect(
      x(start),
      TOP_ROOM,
      Math.min(width, x(end)) - x(start),
      base + AXIS + row * LANE - TOP_ROOM - 1,
    );
  }
  pen.globalAlpha = 1;
}

/** @param {CanvasRenderingContext2D} pen @param {Scale} scale @param {Run} run */
function drawAxes(pen, scale, run) {
  const { from, to, base, x, y, width } = scale;
  const up = stepOf(run.longest, 5);
  pen.strokeStyle = colours.line;
  pen.lineWidth = 1;
  for (let age = 0; age <= run.longest; age += up) {
    strokeLine(pen, [START, Math.round(y(age)) + 0.5], [width, Math.round(y(age)) + 0.5]);
    if (age) write(pen, axisTime(age, up), START - 8, y(age), { align: 'right' });
  }
  if (!run.live) return drawTimeAxis(pen, scale, base + 17, [TOP_ROOM, base]);
  const step = stepOf(to - from, Math.min(9, width / 90));
  for (let time = step; time < to - from - step / 3; time += step)
    write(pen, `${axisTime(time, step)} ago`, x(to - time), base + 17, { align: 'center' });
}

/** @param {CanvasRenderingContext2D} pen @param {number} x @param {number} base */
function drawPointer(pen, x, base) {
  if (x < START) return;
  pen.fillStyle = colours.fg;
  pen.beginPath();
  pen.moveTo(x, base + 2);
  pen.lineTo(x + 4.5, base + 8.5);
  pen.lineTo(x - 4.5, base + 8.5);
  pen.fill();
}
