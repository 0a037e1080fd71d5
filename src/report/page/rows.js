// How far down each entry of the diagram stands. The order is that of time, but the distances are not: a
// strong entry has a row of its own, and the faint ones between two strong ones share some room.

export const ROW = 24;
export const LEGIBLE = 15; // the least room for a label
const ARRIVAL = 0.45; // of a row
const FAINT = 3; // the most pixels for a faint entry, before any zoom
const FOLD = 30;
const QUIET = 1_000_000; // a longer time without entries is folded
const PAUSE_US = 20_000; // a longer one gets a little room
const MARGIN = 18;
const TALLEST = 15e6; // browsers scroll no further

/** Whether a message ends on a row of its own. @param {Entry} entry */
export const travels = ({ at, ended, end }) => ended > at && end !== 'dropped' && ended < Infinity;

/** At one instant, faults come first, then what arrives, then what is sent, then what is logged, then effects. */
const RANKS = { note: 0, message: 2, line: 3 };

/** Departures and arrivals, in order. @param {Entry[]} entries @returns {Point[]} */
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
 * Gives each point and entry its place. At zoom 1, a short story fills `height`.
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

/** The sizes of the stretches of faint points, by their first point; and the rows of the others. @param {Point[]} points */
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

/** Places `size` points, each with this room. @param {Rows} rows @param {number} first @param {number} size @param {number} room */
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

/** How many points come before the first one that passes the test. @template T @param {T[]} points @param {(point: T) => boolean} passes */
export function pointsBefore(points, passes) {
  let [low, high] = [0, points.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (passes(points[middle])) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** The place of a time: at its first point, or between its neighbours. @param {Rows} rows @param {number} time */
export function yOfTime({ points, height }, time) {
  const i = pointsBefore(points, ({ at }) => at >= time);
  if (i === points.length) return height;
  if (points[i].at === time) return points[i].y;
  return i ? (points[i - 1].y + points[i].y) / 2 : 0;
}
