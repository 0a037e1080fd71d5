// A time axis that collapses long idle periods into narrow "folds", to leave more room for the events.

import { colours, strokeLine, write } from './canvas.js';
import { stepOf } from './climb.js';
import { axisTime } from './text.js';

const FOLDED = 46; // The width of a fold, in pixels.
const SHORTEST_FOLD = 5000; // In ms.

/** The times of all notable events of a run, in ms. @param {Run} run */
export function momentsOf({ faults, outages, lives, traffic }) {
  const windows = faults.flatMap((fault) => fault.windows.flat().map((us) => (us ?? 0) / 1000));
  const rows = [...(traffic?.changes ?? []), ...(traffic?.beliefs ?? [])].map(([us]) => us / 1000);
  const found = (traffic?.findings ?? []).map(({ at_us }) => (at_us ?? 0) / 1000);
  return [
    ...windows,
    ...rows,
    ...found,
    ...outages.flatMap(({ from, to }) => [from, to]),
    ...lives.map(({ published }) => published),
  ];
}

/**
 * The idle intervals to fold, sorted by time. A gap between events is folded if it is at least four times as
 * long as every gap that stays unfolded.
 * @param {number[]} moments @param {number} from @param {number} to @returns {number[][]}
 */
export function quietIn(moments, from, to) {
  const times = [from, ...moments.filter((at) => at > from && at < to), to].sort((a, b) => a - b);
  const gaps = times.slice(1).map((end, i) => [times[i], end]);
  /** @param {number[]} gap */
  const span = ([begin, end]) => end - begin;
  gaps.sort((a, b) => span(b) - span(a));
  const last = gaps
    .slice(0, 6)
    .findLastIndex((gap, i) => span(gap) > Math.max(SHORTEST_FOLD, 4 * span(gaps[i + 1] ?? [from, to])));
  const margin = Math.max(500, span(gaps[last + 1] ?? [0, 0]) / 2);
  return gaps
    .slice(0, last + 1)
    .map(([begin, end]) => [begin + margin, end - margin])
    .sort((a, b) => a[0] - b[0]);
}

/**
 * Builds an axis that maps the times from `from` to `to` onto the pixels from `left` to `width`.
 * @param {number[][]} folds
 * @param {{ from: number, to: number, left: number, width: number }} room
 * @returns {TimeAxis}
 */
export function foldedAxis(folds, { from, to, left, width }) {
  const shown = folds.reduce((sum, [begin, end]) => sum - (end - begin), to - from);
  const perMs = (width - left - folds.length * FOLDED) / shown;
  const times = [from, ...folds.flat(), to];
  const places = [left];
  for (let i = 1; i < times.length; ++i)
    places.push(places[i - 1] + (i % 2 ? (times[i] - times[i - 1]) * perMs : FOLDED));
  /** @param {number[]} given @param {number[]} wanted @returns {(value: number) => number} */
  const mapping = (given, wanted) => (value) => {
    const i = Math.max(
      0,
      given.findLastIndex((each, place) => each <= value && place < given.length - 1),
    );
    return wanted[i] + ((value - given[i]) / (given[i + 1] - given[i])) * (wanted[i + 1] - wanted[i]);
  };
  return { from, to, width, folds, shown, x: mapping(times, places), time: mapping(places, times) };
}

/**
 * Draws the time labels at the height `y`, and shades each fold from `top` to `bottom`.
 * @param {CanvasRenderingContext2D} pen @param {TimeAxis} axis @param {number} y @param {number[]} ends
 */
export function drawTimeAxis(pen, { from, to, width, folds, shown, x }, y, [top, bottom]) {
  const step = stepOf(shown, Math.max(1, Math.min(9, width / 100)));
  const edges = [from, ...folds.flat(), to];
  for (let i = 0; i < edges.length; i += 2)
    for (let ms = Math.ceil(edges[i] / step) * step; ms <= edges[i + 1]; ms += step)
      if (x(ms) < x(edges[i + 1]) - 20 && (!i || x(ms) > x(edges[i]) + 20))
        write(pen, axisTime(ms, step), x(ms), y, { align: 'center' });
  for (const [begin, end] of folds) {
    Object.assign(pen, { fillStyle: colours.bg, strokeStyle: colours.line, lineWidth: 1, globalAlpha: 0.7 });
    pen.fillRect(x(begin), top, FOLDED, bottom - top);
    pen.globalAlpha = 1;
    for (const edge of [begin, end]) strokeLine(pen, [x(edge), top], [x(edge), bottom]);
    write(pen, `+${Math.round((end - begin) / 1000)} s`, x(begin) + FOLDED / 2, y, {
      align: 'center',
      weight: 600,
    });
  }
}

/**
 * Draws a vertical marker at the time at which a finding becomes visible.
 * @param {CanvasRenderingContext2D} pen
 * @param {TimeAxis} axis
 * @param {Finding | undefined} finding
 * @param {number[]} ends
 */
export function drawShowing(pen, { x, width }, finding, [top, bottom]) {
  if (finding?.shows_us === undefined) return;
  const at = Math.min(width - 1, x(finding.shows_us / 1000));
  Object.assign(pen, { strokeStyle: colours.fg, lineWidth: 2 });
  strokeLine(pen, [at, top], [at, bottom]);
  const isLate = at > width / 2;
  write(pen, isLate ? 'the finding shows ▸' : '◂ the finding shows', at + (isLate ? -4 : 4), top + 7, {
    colour: colours.fg,
    weight: 600,
    align: isLate ? 'right' : 'left',
  });
}
