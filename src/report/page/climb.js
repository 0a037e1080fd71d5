// The "climb": a plot of how many nodes have a version, against the time since its publication. Each dot is a
// delivery, a line connects it to its sender, and each symbol above the curve is a dropped message.

import { circle, colours, drawMark, lookOf, paperOf, Picture, strokeLine, write } from './canvas.js';
import { drawServed } from './keys.js';
import { isCrowd } from './messages.js';
import { absence, everyone } from './sentences.js';
import { stage } from './stage.js';
import { axisTime, digits, duration, listed } from './text.js';

const TOP = 26;
const BOTTOM = 28;
const RIGHT = 8;

const behind = new Picture();
const whole = new Picture();
/** The position of the time axis on the canvas, in pixels. */
const axis = { left: 44, width: 1 };

/** @param {HTMLCanvasElement} canvas */
export function drawClimb(canvas) {
  const { life, run, moment, chosen, pointed } = stage;
  const paper = paperOf(canvas);
  if (!life || paper.width < 100) return;
  const frame = frameOf(paper);
  const key = `${stage.moved} ${life.published} ${run.lives.length} ${stage.window}`;
  behind.show(key, paper, ({ pen }) => drawBehind({ ...frame, pen }));
  paper.pen.globalAlpha = life.history ? 0.35 : 0.2;
  const draw = life.history ? drawServed : drawLife;
  whole.show(key, paper, ({ pen }) => draw({ ...frame, pen }, life));
  paper.pen.globalAlpha = 1;
  paper.pen.save();
  paper.pen.beginPath();
  paper.pen.rect(0, 0, frame.x(moment), paper.height);
  paper.pen.clip();
  whole.show(key, paper, () => {});
  paper.pen.restore();
  drawEnd(frame, life, moment);
  if (moment < stage.window) drawMoment(frame, moment);
  drawChosenRow(frame, life, pointed >= 0 ? pointed : chosen);
}

/** The time since publication, in ms, at the horizontal position `x` of the canvas. @param {number} x */
export const momentAt = (x) => ((x - axis.left) / axis.width) * stage.window;

/** @param {Paper} paper @returns {Frame} */
function frameOf({ pen, width, height }) {
  const { run, life } = stage;
  const nodes = life?.learned.length ?? 1;
  const left = Math.max(44, pen.measureText(digits(run.nodes)).width + 14);
  Object.assign(axis, { left, width: width - left - RIGHT });
  const up = height - TOP - BOTTOM;
  const scale = axis.width / stage.window;
  return {
    pen,
    left,
    width,
    height,
    x: (time) => left + time * scale,
    y: (place) => TOP + up - (place / nodes) * up,
  };
}

/**
 * Draws the background: the axes, and the median and middle 80% of the committed versions.
 * @param {Frame} frame
 */
function drawBehind({ pen, left, width, height, x, y }) {
  const { run, life, window } = stage;
  const nodes = life?.learned.length ?? 1;
  const start = left - 8 - pen.measureText(digits(run.nodes)).width;
  write(pen, life?.history ? 'nodes' : 'nodes that know', start, TOP - 14);
  const since = life?.history ? '' : 'since it was published';
  write(pen, since, width - RIGHT, height - BOTTOM - 10, { align: 'right' });
  pen.strokeStyle = colours.line;
  pen.lineWidth = 1;
  for (const count of run.nodes > 3 ? [0, Math.round(run.nodes / 2), run.nodes] : [0, run.nodes]) {
    const up = y((count / run.nodes) * nodes);
    strokeLine(pen, [left, up], [width - RIGHT, up]);
    write(pen, digits(count), left - 8, up, { align: 'right' });
  }
  const step = stepOf(window, Math.min(8, (width - left) / 60));
  const ago = run.live && life?.history;
  for (let time = 0; x(time) < width - 18; time += step) {
    const text = time ? `${axisTime(time, step)}${ago ? ' ago' : ''}` : ago ? '' : '0';
    write(pen, text, x(ago ? window - time : time), height - BOTTOM + 16, { align: 'center' });
  }
  drawTypical({ pen, x, y });
}

/**
 * The smallest round tick step that divides the length `stretch` into at most `most` parts.
 * @param {number} stretch
 * @param {number} most
 */
export function stepOf(stretch, most) {
  for (let step = 1; ; step *= 10)
    for (const factor of [1, 2, 5]) if (stretch / (step * factor) <= most) return step * factor;
}

/** @param {Pick<Frame, 'pen' | 'x' | 'y'>} frame */
function drawTypical({ pen, x, y }) {
  const [fast, middle, slow] = stage.typical;
  if (!fast || stage.life?.history) return;
  /** @param {number[]} times */
  const curve = (times) =>
    times.flatMap((time, i) => {
      const across = x(Math.min(time, stage.window));
      return times.length > 40
        ? [[across, y(i + 1)]]
        : [
            [across, y(i)],
            [across, y(i + 1)],
          ];
    });
  pen.fillStyle = pen.strokeStyle = colours.mid;
  pen.globalAlpha = 0.14;
  pen.beginPath();
  for (const [px, py] of [[x(0), y(0)], ...curve(fast), ...curve(slow).reverse()]) pen.lineTo(px, py);
  pen.fill();
  pen.globalAlpha = 1;
  pen.lineWidth = 1.2;
  pen.setLineDash([4, 4]);
  strokeLine(pen, [x(0), y(0)], ...curve(middle.filter((time) => time < Infinity)));
  pen.setLineDash([]);
}

/** @param {Frame} frame @param {Life} life */
function drawLife({ pen, x, y }, life) {
  const { window, run } = stage;
  const crowd = isCrowd(life);
  const curve = life.times.slice(0, life.reached).flatMap((time, i) => [
    [x(time), y(i)],
    [x(time), y(i + 1)],
  ]);
  pen.fillStyle = pen.strokeStyle = colours.ink;
  pen.globalAlpha = 0.09;
  pen.beginPath();
  for (const [px, py] of [[x(0), y(0)], ...curve, [x(window), y(life.reached)], [x(window), y(0)]])
    pen.lineTo(px, py);
  pen.fill();
  if (!crowd) drawBranches({ pen, x, y }, life);
  pen.lineWidth = crowd ? 1 : 1.6;
  for (const loss of life.losses) {
    pen.globalAlpha = life.learned[loss.to] === Infinity ? 1 : 0.75;
    drawMark(pen, lookOf(run, loss.fault), x(loss.at), y(life.rank[loss.to] + 1), crowd ? 1.5 : 3);
  }
  pen.globalAlpha = 1;
  pen.strokeStyle = colours.ink;
  pen.lineWidth = 2.5;
  if (crowd) strokeLine(pen, [x(0), y(0)], ...curve.filter((_, i) => i % 2 === 1));
  else drawDots({ pen, x, y }, life);
}

/**
 * Draws a line from each node's dot to the dot of its sender.
 * @param {Pick<Frame, 'pen' | 'x' | 'y'>} frame @param {Life} life
 */
function drawBranches({ pen, x, y }, life) {
  pen.globalAlpha = 0.4;
  pen.lineWidth = 1;
  pen.beginPath();
  life.order.slice(0, life.reached).forEach((node, place) => {
    const from = life.from[node];
    if (from === undefined) return;
    const [x0, y0] = from < 0 ? [x(0), y(0)] : [x(life.learned[from]), y(life.rank[from] + 1)];
    const [x1, y1] = [x(life.learned[node]), y(place + 1)];
    pen.moveTo(x0, y0);
    pen.bezierCurveTo((x0 + x1) / 2, y0, (x0 + x1) / 2, y1, x1, y1);
  });
  pen.stroke();
}

/**
 * Draws a dot for each delivery. A node that was wiped and relearned the version gets a second, hollow dot.
 * @param {Pick<Frame, 'pen' | 'x' | 'y'>} frame
 * @param {Life} life
 */
function drawDots({ pen, x, y }, life) {
  const size = life.learned.length > 100 ? 2.2 : 3.6;
  pen.fillStyle = colours.ink;
  for (const [place, time] of life.times.slice(0, life.reached).entries()) {
    circle(pen, x(time), y(place + 1), size);
    pen.fill();
  }
  pen.fillStyle = colours.bg;
  pen.lineWidth = 1.6;
  for (const [node, gaps] of life.forgot)
    for (const [, back] of gaps) {
      if (back === Infinity) continue;
      circle(pen, x(back), y(life.rank[node] + 1), size - 0.8);
      pen.fill();
      pen.stroke();
    }
}

/**
 * Labels the outcome of the version: its commit latency, or the nodes that it missed.
 * @param {Frame} frame @param {Life} life @param {number} moment
 */
function drawEnd({ pen, width, x, y }, life, moment) {
  const bold = { colour: colours.fg, size: 13, weight: 600 };
  if (moment >= life.committed) {
    const at = Math.max(150, x(life.committed)); // Keep clear of the axis title.
    const align = at > width - 150 ? 'right' : 'left';
    write(pen, `${everyone(life)}, ${duration(life.committed)}`, Math.min(at, width - RIGHT), TOP - 13, {
      ...bold,
      align,
    });
  }
  const { missing } = life;
  if (!life.missed || !life.reached) return;
  write(pen, `${whoLacks(life)} ${absence(life)}`, width - RIGHT, TOP - 13, { ...bold, align: 'right' });
  pen.strokeStyle = colours.fg;
  pen.fillStyle = colours.bg;
  pen.lineWidth = 2;
  for (const node of missing.length <= 3 ? missing : []) {
    circle(pen, width - 12, y(life.rank[node] + 1), 3.2);
    pen.fill();
    pen.stroke();
  }
}

/** Names or counts the nodes that missed the version: "node 4", "nodes 4 and 7", "25". @param {Life} life */
function whoLacks({ missing, missed }) {
  if (missed > 3 || missed !== missing.length) return digits(missed);
  return `${missed === 1 ? 'node' : 'nodes'} ${listed(missing.map((node) => [String(node)])).join('')}`;
}

/** @param {Frame} frame @param {number} moment */
function drawMoment({ pen, height, x }, moment) {
  pen.strokeStyle = colours.fg;
  pen.lineWidth = 1.5;
  strokeLine(pen, [x(moment), TOP - 4], [x(moment), height - BOTTOM]);
}

/** @param {Frame} frame @param {Life} life @param {number} node */
function drawChosenRow({ pen, left, width, y }, life, node) {
  if (node < 0 || node >= life.rank.length || life.from.length === 0) return;
  const row = y(life.rank[node] + 1);
  const text = row < TOP + 12 ? row + 11 : row - 10;
  pen.strokeStyle = colours.fg;
  pen.lineWidth = 1;
  strokeLine(pen, [left, row], [width - RIGHT, row]);
  pen.fillStyle = colours.bg;
  pen.fillRect(left + 4, text - 8, pen.measureText(`node ${node}`).width + 12, 16);
  write(pen, `node ${node}`, left + 8, text, { colour: colours.fg, weight: 600 });
}
