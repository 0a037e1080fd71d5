// Draws the messages in the disc (disc.js): completed deliveries, messages in flight, and dropped messages.

import { circle, colours, drawMark, lookOf, strokeLine } from './canvas.js';

/**
 * Whether there are so many nodes that lines and numbers would hide more than they show.
 * @param {Life} life
 */
export const isCrowd = (life) => life.learned.length > 300;

/** Draws the delivery tree so far: a faint line from each node's sender to the node. @param {View} view */
export function drawTree({ pen, life, moment, x, y }) {
  pen.strokeStyle = colours.ink;
  pen.lineWidth = 1;
  pen.globalAlpha = 0.16;
  for (const node of life.order.slice(0, life.reached))
    if (life.learned[node] <= moment)
      strokeLine(pen, [x[life.from[node]], y[life.from[node]]], [x[node], y[node]]);
  pen.globalAlpha = 1;
}

/** @typedef {[x: number, y: number]} Point */

/** @param {Point} from @param {Point} to @param {number} share @returns {Point} */
const between = ([x, y], [toX, toY], share) => [x + (toX - x) * share, y + (toY - y) * share];

/**
 * Draws a message that has travelled the fraction `share` of its path, as a dot with a tail.
 * @param {View} view
 * @param {Point[]} way
 * @param {number} share
 * @param {string} colour
 */
function drawMessage({ pen, crowd }, [from, to], share, colour = colours.ink) {
  const head = between(from, to, share);
  pen.strokeStyle = pen.fillStyle = colour;
  pen.globalAlpha = 0.45;
  pen.lineWidth = crowd ? 0.8 : 1.6;
  strokeLine(pen, between(from, to, Math.max(0, share - 0.45)), head);
  pen.globalAlpha = 1;
  circle(pen, ...head, crowd ? 1.6 : 3);
  pen.fill();
}

/**
 * Draws dropped messages, and returns the symbols that they leave. A message ends at a partition's border, or
 * just before its receiver (the "door"). Its symbol fades, unless the receiver never gets the version.
 * @param {View} view
 */
export function drawLosses(view) {
  const { life, moment, x, y, dot, crowd, flight, run } = view;
  /** @type {Mark[]} */
  const marks = [];
  for (const loss of life.losses) {
    if (loss.at > moment) break;
    const age = (moment - loss.at) / flight; // At 1, the message has reached the end of its path.
    const stays = life.learned[loss.to] === Infinity && !crowd;
    if (age > 2.4 && !stays) continue;
    const look = lookOf(run, loss.fault);
    const from = /** @type {Point} */ ([x[loss.from], y[loss.from]]);
    const reach = dot + 8;
    const door = /** @type {Point} */ ([
      x[loss.to] + Math.cos(loss.door) * reach,
      y[loss.to] + Math.sin(loss.door) * reach,
    ]);
    const atCut = run.faults[loss.fault]?.sides !== undefined && loss.from >= 0;
    const end = atCut ? between(from, door, cutBetween(view, loss.from, door)) : door;
    if (age < 1) drawMessage(view, [from, end], age);
    else if (atCut || !stays) marks.push({ look, at: end, strength: Math.max(0, 1 - (age - 1) / 1.4) });
    if (age >= 1 && stays) marks.push({ look, at: door, strength: atCut ? Math.min(1, age - 1) : 1 });
  }
  return marks;
}

/**
 * The fraction of its path at which a message leaves its sender's sector.
 * @param {View} view
 * @param {number} from
 * @param {Point} to
 */
function cutBetween({ x, y, centre: [cx, cy], places }, from, [toX, toY]) {
  const sector = places.sectors[places.sector[from]];
  const [ax, ay, dx, dy] = [x[from] - cx, y[from] - cy, toX - x[from], toY - y[from]];
  const ends = [sector.from, sector.to].map((angle) => {
    const [ux, uy] = [Math.cos(angle), Math.sin(angle)];
    const share = (ax * uy - ay * ux) / (dy * ux - dx * uy);
    const outwards = (ax + share * dx) * ux + (ay + share * dy) * uy > 0;
    return outwards && share > 0 && share < 1 ? share : 1;
  });
  return Math.min(...ends) < 1 ? Math.min(...ends) : 0.5;
}

/**
 * Draws the messages in flight that deliver the version. Short flights are lengthened to be visible, but
 * never start before the sender has the version.
 * @param {View} view
 */
export function drawNews(view) {
  const { life, moment, x, y, flight } = view;
  for (const node of life.order.slice(0, life.reached)) {
    const [heard, from] = [life.learned[node], life.from[node]];
    if (heard < moment || from === undefined) continue;
    const possible = heard - (from < 0 ? 0 : life.learned[from]);
    const share = 1 - (heard - moment) / Math.min(Math.max(life.flight[node], flight), possible || 1);
    if (share >= 0)
      drawMessage(
        view,
        [
          [x[from], y[from]],
          [x[node], y[node]],
        ],
        share,
      );
  }
}

/**
 * Like `drawNews`, for a key. Each message has the colour of the value that its receiver will serve.
 * @param {View} view
 */
export function drawNewValues(view) {
  const { life, moment, x, y, flight } = view;
  const { writes, served } = life.history ?? { writes: [], served: [] };
  const time = life.published + moment;
  served.forEach((own, node) => {
    const { at, write, from } = own.find((each) => each.at > time) ?? { at: Infinity, write: -1, from: -1 };
    if (from < 0 || write < 0) return;
    const { published, learned } = writes[write].life;
    const share = 1 - (at - time) / Math.min(flight, at - published - learned[from] || 1);
    const way = /** @type {Point[]} */ ([from, node].map((end) => [x[end], y[end]]));
    if (share >= 0) drawMessage(view, way, share, colours[`value-${writes[write].look}`]);
  });
}

/** @param {View} view @param {number} node */
export function drawWay({ pen, life, x, y }, node) {
  if (!(life.learned[node] < Infinity) || life.from[node] === undefined) return;
  const points = [[x[node], y[node]]];
  for (let at = node; at >= 0 && points.length < 100; at = life.from[at])
    points.push([x[life.from[at]], y[life.from[at]]]);
  pen.strokeStyle = colours.fg;
  pen.lineWidth = 2;
  strokeLine(pen, ...points);
}

/** @typedef {{ look: number, at: Point, strength: number }} Mark */

/** @param {View} view @param {Mark} mark */
export function drawTaken({ pen, crowd }, { look, at, strength }) {
  pen.globalAlpha = strength;
  pen.lineWidth = crowd ? 1 : 2;
  drawMark(pen, look, ...at, crowd ? 2 : 3.4);
  pen.globalAlpha = 1;
}
