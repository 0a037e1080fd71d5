// Draws the entries of the message diagram: arrows for messages, log lines, and notes.

import { colourOf, colours, drawMark, lookOf, strokeLine, write } from './canvas.js';
import { LEGIBLE, ROW, travels } from './rows.js';
import { gist, shortened } from './text.js';
import { briefOf, isLost } from './traffic.js';

const CLOSEST = 1.3; // Pixels. Entries that are closer together are sampled.

/**
 * The share of its path that an undelivered message's arrow covers. If a partition dropped the message, the
 * arrow ends at the partition's line.
 * @param {Run} run @param {Entry} message
 */
function shareOfWay({ faults }, { from, to, fault }) {
  const own = faults[fault]?.sides?.flat().find((side) => side.includes(from));
  const steps = Math.abs(to - from);
  for (let step = 1; own && step <= steps; ++step)
    if (!own.includes(from + step * Math.sign(to - from))) return (step - 0.5) / steps;
  return 0.72;
}

/**
 * The start and end of an entry on the canvas, as [x0, y0, x1, y1].
 * @param {Sheet} sheet @param {Entry} entry
 */
export function courseOf({ x, top, left, journal }, entry) {
  const [x0, y0] = [entry.from < 0 ? left : x(entry.from), entry.y - top];
  if (entry.kind !== 'message') return [x0, y0, x0, y0];
  const x1 = x(entry.to) === x0 ? x0 + 28 : x(entry.to);
  if (entry.end === 'dropped' || entry.end === 'under way')
    return [x0, y0, x0 + (x1 - x0) * shareOfWay(journal.run, entry), y0 + Math.min(entry.room, ROW) / 5];
  return [x0, y0, x1, (travels(entry) ? entry.yEnd : entry.y) - top];
}

/**
 * The entries to draw: those in view, thinned out evenly where they are too close together.
 * @param {Sheet} sheet @param {Entry[]} entries
 */
export function visibleOf({ top, height }, entries) {
  /** @type {Entry[]} */
  const visible = [];
  for (let i = 0; i < entries.length; ++i) {
    const entry = entries[i];
    if (entry.yEnd < top - ROW || entry.y > top + height + ROW) continue;
    if (entry.room >= CLOSEST || ((i * 0.618034) % 1) * CLOSEST < entry.room) visible.push(entry);
  }
  return visible;
}

/** @param {Sheet} sheet @param {Entry} entry */
function inkOf({ journal, chosen }, entry) {
  if (entry.fault >= 0) return colourOf(entry.fault);
  if (entry.end === 'failed') return colourOf(lookOf(journal.run, -1));
  if (entry.kind === 'line') return colours.soft;
  return entry.strong || entry === chosen ? colours.fg : colours.mid;
}

/** @param {Sheet} sheet @param {Entry} entry */
export function drawEntry(sheet, entry) {
  const { pen, chosen } = sheet;
  const [x0, y0, x1, y1] = courseOf(sheet, entry);
  const bold = entry === chosen || entry === sheet.suspect;
  const plain = bold || (entry.strong && entry.room >= 6);
  pen.strokeStyle = pen.fillStyle = inkOf(sheet, entry);
  pen.globalAlpha = plain ? 1 : entry.room >= LEGIBLE || isLost(entry) ? 0.6 : 0.3;
  pen.lineWidth = bold ? 2.6 : plain ? 1.4 : 1;
  if (entry.kind === 'line') pen.fillRect(x0 - 3, y0 - (plain ? 3 : 1), 6, plain ? 6 : 2);
  if (entry.kind === 'message') drawArrow(sheet, entry, [x0, y0, x1, y1], bold ? 10 : plain ? 8 : 5);
  pen.globalAlpha = 1;
}

/** @param {Sheet} sheet @param {Entry} message @param {number[]} course @param {number} head */
function drawArrow({ pen, journal }, message, [x0, y0, x1, y1], head) {
  const length = Math.hypot(x1 - x0, y1 - y0);
  const [dx, dy] = [((x1 - x0) / length) * head, ((y1 - y0) / length) * head];
  pen.setLineDash(message.copy || message.end === 'under way' ? [5, 5] : []);
  strokeLine(pen, [x0, y0], [x1 - dx, y1 - dy]);
  pen.setLineDash([]);
  if (isLost(message)) return drawMark(pen, lookOf(journal.run, message.fault), x1, y1, head / 2);
  if (message.end === 'under way' || (message.room < 2 && head < 8)) return;
  pen.beginPath();
  pen.moveTo(x1 - dx * 0.15, y1 - dy * 0.15);
  pen.lineTo(x1 - dx * 1.3 - dy * 0.42, y1 - dy * 1.3 + dx * 0.42);
  pen.lineTo(x1 - dx * 1.3 + dy * 0.42, y1 - dy * 1.3 - dx * 0.42);
  pen.fill();
}

/** Draws the label of an entry, if there is room for it. @param {Sheet} sheet @param {Entry} entry */
export function drawLabel(sheet, entry) {
  if (entry.room < LEGIBLE && entry !== sheet.chosen) return;
  const [x0, y0, x1] = courseOf(sheet, entry);
  const colour =
    entry.strong || entry === sheet.chosen || entry.fault >= 0 ? inkOf(sheet, entry) : colours.soft;
  if (entry.kind === 'line') return drawLogText(sheet, entry, y0);
  if (entry.kind === 'note') return writeParts(sheet, [[entry.body, colour, 600]], x0 + 9, y0 - 8, 1);
  const fault = sheet.journal.run.faults[entry.fault]?.name;
  /** @type {Wording} */
  const parts = [
    [`#${entry.number} ${entry.copy ? 'copy of ' : ''}`, colours.soft, 400],
    [`${shortened(entry.type, 28)} `, colour, entry.strong ? 650 : 500],
    [fault ? `${entry.end === 'dropped' ? 'dropped' : 'hit'} by ${shortened(fault, 20)}  ` : '', colour, 400],
    [briefOf(sheet.journal, entry), colours.soft, 400],
  ];
  const way = Math.sign(x1 - x0);
  writeParts(sheet, parts, x0 + way * 9, y0 - 9, way);
}

/**
 * Draws a log line in the column to the right of all arrows. A narrow page has no such column.
 * @param {Sheet} sheet @param {Entry} line @param {number} y
 */
function drawLogText(sheet, { from, body }, y) {
  const { logs, width, journal } = sheet;
  if (logs === width) return;
  /** @type {Wording} */
  const parts = [
    [`${journal.names[from]}  `, colours.soft, 600],
    [gist(body), colours.soft, 400],
  ];
  writeParts({ ...sheet, left: logs + 10, logs: width }, parts, logs + 10, y, 1);
}

/**
 * Draws several texts in one row: right of `x` if `way` is 1, left of it if -1, centred if 0. They are
 * shifted or truncated to stay within the area of the nodes' lifelines.
 * @param {Sheet} sheet @param {Wording} parts @param {number} x @param {number} y @param {number} way
 */
export function writeParts({ pen, left, logs: width }, parts, x, y, way) {
  let free = Math.max(0, Math.min(width - left - 6, 560));
  const fitted = parts.map(([text, colour, weight]) => {
    write(pen, '', 0, 0, { weight });
    let shown = shortened(text, 110);
    for (let most = shown.length; pen.measureText(shown).width > free; most -= 3)
      shown = most > 4 ? shortened(text, most) : '';
    const wide = pen.measureText(shown).width;
    free = shown === text ? free - wide : 0;
    return { shown, colour, weight, wide };
  });
  const all = fitted.reduce((sum, { wide }) => sum + wide, 0);
  let at = Math.max(left, Math.min(width - 6 - all, x - (all * (1 - way)) / 2));
  pen.fillStyle = colours.bg;
  pen.globalAlpha = 0.86;
  pen.fillRect(at - 2, y - 7, all + 4, 13.5);
  pen.globalAlpha = 1;
  for (const { shown, colour, weight, wide } of fitted) {
    write(pen, shown, at, y, { colour, weight });
    at += wide;
  }
}

/**
 * Hit test: the entry whose arrow or label is nearest to this point of the canvas, or null.
 * @param {Sheet} sheet @param {Entry[]} visible @param {number} x @param {number} y
 */
export function entryAt(sheet, visible, x, y) {
  let [nearest, least] = [/** @type {Entry | null} */ (null), 20];
  for (const entry of visible) {
    const [x0, y0, x1, y1] = courseOf(sheet, entry);
    const reach = entry.room < LEGIBLE ? 1 : entry.kind === 'line' ? sheet.width - x0 : 240;
    const [dx, dy] = [entry.kind === 'message' ? x1 - x0 : reach, y1 - y0];
    const along = Math.max(0, Math.min(1, ((x - x0) * dx + (y - y0) * dy) / (dx * dx + dy * dy)));
    const labelled = entry.room >= LEGIBLE && entry.kind !== 'line' && along > 0 && along < 1;
    const toArrow = Math.hypot(x0 + along * dx - x, y0 + along * dy - y) + (entry.strong ? 0 : 4);
    const away = Math.min(toArrow, labelled ? Math.abs(y0 - 9 - y) + 1 : Infinity);
    if (away < least) [nearest, least] = [entry, away];
  }
  return nearest;
}
