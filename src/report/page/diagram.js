// Draws the message diagram, a sequence diagram with one lifeline per node and time running downwards.
// Coloured bands behind the arrows show when faults were active.

import { drawEntry, drawLabel, visibleOf, writeParts } from './arrows.js';
import { circle, colourOf, colours, paperOf, strokeLine, write } from './canvas.js';
import { pointsBefore, yOfTime } from './rows.js';
import { digits, duration, instant, shortened } from './text.js';

export const HEAD = 40; // The height of the fixed header with the nodes' names, in pixels.
const GUTTER = 66; // The width of the column of times.
const WIDE = 640; // The minimum canvas width for a column of log lines.

/** @param {HTMLCanvasElement} canvas @param {Desk} desk @param {number} scrolled */
export function drawDiagram(canvas, desk, scrolled) {
  const sheet = sheetOf(paperOf(canvas), desk, scrolled);
  const visible = visibleOf(sheet, desk.entries);
  for (const entry of [desk.chosen, sheet.suspect])
    if (entry && !visible.includes(entry)) visible.push(entry);
  for (const band of desk.journal.bands) drawBand(sheet, desk.rows, band);
  drawLifelines(sheet, desk);
  for (const strong of [false, true])
    for (const entry of visible) if (entry.strong === strong) drawEntry(sheet, entry);
  drawFolds(sheet, desk.rows);
  drawTimes(sheet, desk.rows);
  for (const entry of visible) drawLabel(sheet, entry);
  if (desk.chosen) drawChoice(sheet, desk.chosen);
  drawLack(sheet, desk);
  drawNames(sheet, desk);
  return { sheet, visible };
}

/** @param {Paper} paper @param {Desk} desk @param {number} scrolled @returns {Sheet} */
function sheetOf(paper, { journal, chosen, plot, entries, rows }, scrolled) {
  const left = GUTTER + 4 + 5 * Math.min(journal.run.faults.length, 4);
  const logs = rows.hasLogs && paper.width >= WIDE ? Math.round(paper.width * 0.58) : paper.width;
  const apart = (logs - left) / (journal.lanes.length - 0.4);
  /** @param {number} lane */
  const xOfLane = (lane) => Math.round(left + apart * (lane + 0.3));
  const suspect = plot?.suspect && entries.includes(plot.suspect) ? plot.suspect : null;
  /** @param {number} party */
  const x = (party) => xOfLane(journal.laneOf[party]);
  return { ...paper, journal, chosen, suspect, left, logs, apart, top: scrolled - HEAD, xOfLane, x };
}

/** @param {Sheet} sheet @param {Rows} rows @param {Band} band */
function drawBand(sheet, rows, { from, to, node, look, what, sides }) {
  const { pen, top, height, logs, left, x, apart } = sheet;
  const [y0, y1] = [Math.max(-9, yOfTime(rows, from) - top), Math.min(height + 9, yOfTime(rows, to) - top)];
  if (y1 < y0) return;
  const tall = Math.max(2, y1 - y0);
  pen.fillStyle = pen.strokeStyle = colourOf(look);
  pen.globalAlpha = node < 0 ? 0.7 : 0.26;
  const half = Math.min(11, apart / 2.5);
  if (node < 0) pen.fillRect(GUTTER + 2 + 5 * (look % 4), y0, 3, tall);
  else pen.fillRect(x(node) - half, y0, 2 * half, tall);
  pen.globalAlpha = 0.08;
  if (what === 'partition') pen.fillRect(left, y0, logs - left, tall);
  pen.globalAlpha = 1;
  if (sides) drawWalls(sheet, sides, y0, y1);
}

/**
 * Draws a dotted line between adjacent nodes that a partition separates.
 * @param {Sheet} sheet @param {number[][][]} sides @param {number} y0 @param {number} y1
 */
function drawWalls({ pen, x, journal }, sides, y0, y1) {
  pen.lineWidth = 2;
  pen.setLineDash([2, 6]);
  for (let node = 1; node < journal.run.nodes; ++node) {
    const across = (x(node - 1) + x(node)) / 2;
    /** @param {number[]} a @param {number[]} b */
    const parts = (a, b) => a.includes(node - 1) && b.includes(node);
    if (sides.some(([a, b]) => parts(a, b) || parts(b, a))) strokeLine(pen, [across, y0], [across, y1]);
  }
  pen.setLineDash([]);
}

/**
 * Draws the lifelines. A lifeline is blue while its node is known to hold the selected version.
 * @param {Sheet} sheet @param {Desk} desk
 */
function drawLifelines({ pen, height, top, journal, x, xOfLane }, { rows, life, finding }) {
  pen.strokeStyle = colours.line;
  pen.lineWidth = 2;
  for (const lane of journal.lanes.keys()) strokeLine(pen, [xOfLane(lane), 0], [xOfLane(lane), height]);
  if (!life) return;
  /** @param {number} age */
  const y = (age) =>
    Math.max(-9, Math.min(height + 9, yOfTime(rows, Math.round((life.published + age) * 1000)) - top));
  pen.strokeStyle = pen.fillStyle = colours.ink;
  pen.lineWidth = 3;
  for (const node of life.order.slice(0, life.reached)) {
    const end = new Map(finding?.ends_us).get(node);
    const gaps =
      end === undefined ? (life.forgot.get(node) ?? []) : [[end / 1000 - life.published, Infinity]];
    const turns = [life.learned[node], ...gaps.flat(), Infinity];
    for (let i = 0; turns[i] < Infinity; i += 2) {
      strokeLine(pen, [x(node), y(turns[i])], [x(node), y(turns[i + 1])]);
      circle(pen, x(node), y(turns[i]), 4);
      pen.fill();
    }
  }
}

/** @param {Sheet} sheet @param {Rows} rows */
function drawFolds(sheet, { folds }) {
  const { pen, top, height, left, width, logs } = sheet;
  for (const { y, lasts, messages } of folds) {
    if (y < top || y > top + height || Math.abs(y + 6 - (sheet.chosen?.y ?? -99)) < 18) continue;
    const time = duration(lasts / 1000);
    if (!messages) {
      pen.fillStyle = colours.bg;
      pen.fillRect(left, y - top - 3, width - left, 6);
      pen.strokeStyle = colours.line;
      pen.lineWidth = 1;
      for (const side of [-3, 3]) strokeLine(pen, [left, y - top + side], [width, y - top + side]);
    }
    const text = messages ? ` ${digits(messages)} messages in ${time} ` : ` ${time} later `;
    writeParts(sheet, [[text, colours.soft, 400]], (left + logs) / 2, y - top, 0);
  }
}

/** @param {Entry} entry @param {boolean} arrives */
const sortOfTime = ({ strong, room }, arrives) =>
  !strong || room < 14 ? 'faint' : arrives ? 'arrived' : 'sent';

/**
 * Labels rows with their times. Emphasized rows have priority, and others get a label if there is room.
 * @param {Sheet} sheet @param {Rows} rows
 */
function drawTimes({ pen, top, height, chosen }, { points }) {
  const [first, last] = [top, top + height + 20].map((edge) => pointsBefore(points, ({ y }) => y >= edge));
  /** @type {number[]} */
  const taken = [];
  const told = new Set();
  for (const pass of ['chosen', 'sent', 'arrived', 'faint'])
    for (let i = first; i < last; ++i) {
      const { at, y, entry, arrives } = points[i];
      const sort = entry === chosen && !arrives ? 'chosen' : sortOfTime(entry, arrives);
      if (sort !== pass || (sort === 'faint' && Math.floor(y / 48) === Math.floor(points[i - 1]?.y / 48)))
        continue;
      if (taken.some((other) => Math.abs(other - y) < (sort === 'faint' ? 24 : 13))) continue;
      if (told.has(instant(at))) continue;
      told.add(instant(at));
      taken.push(y);
      write(pen, instant(at), GUTTER - 4, y - top, { align: 'right', size: 11 });
    }
}

/** Highlights the row of the selected entry. @param {Sheet} sheet @param {Entry} entry */
function drawChoice({ pen, top, width }, entry) {
  pen.globalAlpha = 0.1;
  pen.fillStyle = colours.ink;
  const above = entry.kind === 'line' ? 10 : 18;
  pen.fillRect(0, entry.y - top - above, width, entry.yEnd - entry.y + above + 9);
  pen.globalAlpha = 1;
}

/**
 * Labels the end of the lifeline of the node that is missing the finding's version.
 * @param {Sheet} sheet @param {Desk} desk
 */
function drawLack(sheet, { finding, rows }) {
  if (finding?.figure !== 'missing' || !finding.version) return;
  const y = rows.height - 18 - sheet.top;
  writeParts(sheet, [[` lacks version ${finding.version} `, colours.fg, 650]], sheet.x(finding.node), y, 0);
}

/**
 * Draws the header with the nodes' names, and highlights the node of the finding.
 * @param {Sheet} sheet @param {Desk} desk
 */
function drawNames({ pen, width, logs, journal, xOfLane, apart }, { finding }) {
  pen.fillStyle = colours.bg;
  pen.fillRect(0, 0, width, HEAD - 6);
  pen.strokeStyle = colours.line;
  pen.lineWidth = 1;
  strokeLine(pen, [0, HEAD - 5.5], [width, HEAD - 5.5]);
  if (logs < width) write(pen, 'logs', logs + 10, 17.5, { colour: colours.soft, size: 13, weight: 600 });
  const own = journal.laneOf[finding?.node ?? -1] ?? -Infinity;
  const every = Math.ceil(30 / apart);
  journal.lanes.forEach((name, lane) => {
    if (lane !== own && (lane % every || Math.abs(lane - own) < every)) return;
    pen.fillStyle = colours.fg;
    pen.beginPath();
    pen.roundRect(xOfLane(lane) - 17, 6, 34, 22, 11);
    if (lane === own) pen.fill();
    const colour = lane === own ? colours.bg : name === 'clients' ? colours.soft : colours.fg;
    write(pen, shortened(name, 10), xOfLane(lane), 17.5, { colour, align: 'center', size: 13, weight: 600 });
  });
}
