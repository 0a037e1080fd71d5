// The vertical layout of the message diagram. Entries are in time order, but not to scale: an emphasized
// ("strong") entry gets a full row, and the faint entries between two strong ones share a small space.

export const ROW = 24;
export const LEGIBLE = 15; // The minimum row height for a label, in pixels.
const ARRIVAL = 0.45; // The height of a message's arrival, as a fraction of a row.
const FAINT = 3; // The maximum height of a faint entry before zooming, in pixels.
const FOLD = 30;
const QUIET = 1_000_000; // A gap of at least this many µs is drawn as a fold: "3 s later".
const PAUSE_US = 20_000; // A gap of at least this length gets a little extra space.
const MARGIN = 18;
const TALLEST = 15e6; // The maximum height that browsers can scroll, in pixels.

/** Whether a message arrives later than it was sent, and so needs a second row. @param {Entry} entry */
export const travels = ({ at, ended, end }) => ended > at && end !== 'dropped' && ended < Infinity;

/** The order within one instant: notes on faults, arrivals (1), sends, log lines, and then effects (4). */
const RANKS = { note: 0, message: 2, line: 3 };

/**
 * The departures and arrivals of all entries, in display order.
 * @param {Entry[]} entries @returns {Point[]}
 */
export function pointsOf(entries) {
  /** @type {Point[]} */
  const points = [];
  for (const entry of entries) {
    points.push({
      at: entry.at,
      rank: entry.is_effect ? 4 : RANKS[entry.kind],
      entry,
      arrives: false,
      y: 0.5,
    });
    if (travels(entry)) points.push({ at: entry.ended, rank: 1, entry, arrives: true, y: 0.5 });
  }
  return points.sort((a, b) => a.at - b.at || a.rank - b.rank);
}

/**
 * Assigns a vertical position to each point and entry. At zoom 1, a short timeline is stretched to `height`.
 * @param {Point[]} points @param {number} zoom @param {number} height @returns {Rows}
 */
export function rowsOf(points, zoom, height) {
  const rows = placeAll(points, zoom, height, 1);
  const spare = zoom < 1 ? 1 : Math.min(1.7, height / rows.height);
  return spare > 1 ? placeAll(points, zoom, height, spare) : rows;
}

/** @param {Point[]} points @param {number} zoom @param {number} height @param {number} spare @returns {Rows} */
function placeAll(points, zoom, height, spare) {
  const { stretches, strong } = stretchesOf(points);
  const share = Math.max(FOLD, Math.min(120, (height - strong * ROW - 2 * MARGIN) / (stretches.size || 1)));
  const row = Math.min(ROW * Math.min(1, zoom), TALLEST / 2 / points.length);
  /** @type {Rows} */
  const rows = { points, folds: [], height: MARGIN / 2, tightest: row, hasLogs: false };
  for (let i = 0; i < points.length;) {
    const size = stretches.get(i) ?? 0;
    const room = size ? Math.min(row, Math.min(FAINT, share / size) * zoom) : row;
    rows.tightest = Math.min(rows.tightest, room);
    placeRun(rows, i, size || 1, room * spare);
    i += size || 1;
  }
  rows.height += MARGIN + ROW;
  return rows;
}

/**
 * The length of each sequence of faint points, by its first index, and the number of rows for strong points.
 * @param {Point[]} points
 */
function stretchesOf(points) {
  /** @type {Map<number, number>} */
  const stretches = new Map();
  let [strong, first] = [0, 0];
  for (let i = 0; i <= points.length; ++i) {
    if (i < points.length && !points[i].entry.strong) continue;
    if (i > first) stretches.set(first, i - first);
    strong += points[i]?.arrives ? ARRIVAL : 1;
    first = i + 1;
  }
  return { stretches, strong };
}

/**
 * Positions `size` consecutive points, each `room` pixels high.
 * @param {Rows} rows @param {number} first @param {number} size @param {number} room
 */
function placeRun(rows, first, size, room) {
  const { points, folds } = rows;
  const top = rows.height;
  let messages = 0;
  for (let i = first; i < first + size; ++i) {
    const point = points[i];
    const gap = i ? point.at - points[i - 1].at : 0;
    if (gap >= QUIET && room >= 1) {
      folds.push({ y: rows.height + FOLD / 2 + 3, lasts: gap, messages: 0 });
      rows.height += FOLD;
    } else if (gap >= PAUSE_US) rows.height += room / 3;
    rows.height += point.arrives ? room * ARRIVAL : room;
    point.y = point.entry.yEnd = rows.height;
    if (point.arrives) continue;
    point.entry.y = point.y;
    point.entry.room = room;
    if (point.entry.kind === 'message') ++messages;
    if (point.entry.kind === 'line' && room >= LEGIBLE) rows.hasLogs = true;
  }
  if (room >= 1 || !messages || rows.height - top < FOLD * 0.6) return;
  const lasts = points[first + size - 1].at - points[first].at;
  folds.push({ y: (top + rows.height) / 2, lasts, messages });
}

/**
 * Binary search: the index of the first point for which `passes` is true.
 * @template T @param {T[]} points @param {(point: T) => boolean} passes
 */
export function pointsBefore(points, passes) {
  let [low, high] = [0, points.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (passes(points[middle])) high = middle;
    else low = middle + 1;
  }
  return low;
}

/**
 * The vertical position of a time: that of its first point, or halfway between its neighbours.
 * @param {Rows} rows @param {number} time
 */
export function yOfTime({ points, height }, time) {
  const i = pointsBefore(points, ({ at }) => at >= time);
  if (i === points.length) return height;
  if (points[i].at === time) return points[i].y;
  return i ? (points[i - 1].y + points[i].y) / 2 : 0;
}
