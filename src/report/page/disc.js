// The "disc": an animation of how a version spreads from node to node, with the nodes arranged in a circle.

import { circle, colourOf, colours, paperOf, strokeLine, write } from './canvas.js';
import { lookServed } from './keys.js';
import { drawLosses, drawNews, drawNewValues, drawTaken, drawTree, drawWay, isCrowd } from './messages.js';
import { areApart, bordersOf } from './places.js';
import { isOpen, knows, nodesOff } from './recording.js';
import { isCalm, stage, timeShown } from './stage.js';

const GAP = 16; // How far the sides of a partition move outwards, in pixels.

/** @type {{ x: number[], y: number[], dot: number }} */
let shown = { x: [], y: [], dot: 0 };
let opened = 0; // The progress of that animation, from 0 to 1.

/** @param {HTMLCanvasElement} canvas @param {number} now */
export function drawDisc(canvas, now) {
  const view = viewOf(paperOf(canvas));
  if (!view) return;
  const cuts = openCuts(view);
  const node = stage.pointed >= 0 ? stage.pointed : stage.chosen;
  opened += (Number(cuts.length > 0) - opened) * (isCalm() || !stage.playing ? 1 : 0.14);
  place(view, now);
  if (!view.crowd) drawTree(view);
  for (const cut of cuts) drawCut(view, cut);
  const marks = drawLosses(view);
  drawNews(view);
  drawNewValues(view);
  drawWay(view, node);
  drawNodes(view);
  for (const mark of marks) drawTaken(view, mark);
  drawCentre(view);
  drawChosen(view, node);
  shown = view;
}

/** @param {Paper} paper @returns {View | null} */
function viewOf({ pen, width, height }) {
  const { run, life, moment, places } = stage;
  if (!life || !places) return null;
  const radius = Math.min(width, height) / 2 - 8;
  const dot = Math.min(22, radius * places.step * 0.33);
  const flight = Math.max(stage.window * 0.05, 1);
  const centre = /** @type {[number, number]} */ ([width / 2, height / 2]);
  return { pen, run, life, moment, places, radius, dot, x: [], y: [], centre, flight, crowd: isCrowd(life) };
}

/** The node at this point of the canvas, or -1. @param {number} x @param {number} y */
export function nodeAt(x, y) {
  let nearest = -1;
  let distance = Math.max(shown.dot + 4, 8);
  shown.x.forEach((_, node) => {
    const away = Math.hypot(shown.x[node] - x, shown.y[node] - y);
    if (away < distance) [nearest, distance] = [node, away];
  });
  return nearest;
}

/** The angles of the borders between sectors that a partition currently separates. @param {View} view */
function openCuts({ run, life, moment, places }) {
  const { sectors } = places;
  const open = run.faults.filter((fault) => fault.sides && isOpen(fault, timeShown(life, moment)));
  if (run.live)
    return open.flatMap((fault) =>
      bordersOf(places, fault).map((angle) => ({ angle, look: run.faults.indexOf(fault) })),
    );
  if (sectors.length < 2 || !open.length) return [];
  const cuts = sectors.filter((sector, i) => areApart(open, sector, sectors[(i + 1) % sectors.length]));
  return cuts.map((sector) => ({ angle: sector.to, look: run.faults.indexOf(open[0]) }));
}

/** @param {View} view @param {number} now */
function place({ x, y, life, centre, radius, dot, places }, now) {
  const room = radius - dot - 14;
  const { before, moved } = stage;
  const way = before?.x.length === places.x.length ? 1 - (1 - Math.min(1, (now - moved) / 600)) ** 3 : 1;
  places.x.forEach((_, node) => {
    const { from, to } = places.sectors[places.sector[node]];
    const apart = places.sectors.length > 1 ? opened * GAP : 0;
    const [px, py] =
      before && way < 1
        ? [
            before.x[node] + (places.x[node] - before.x[node]) * way,
            before.y[node] + (places.y[node] - before.y[node]) * way,
          ]
        : [places.x[node], places.y[node]];
    x[node] = centre[0] + px * room + Math.cos((from + to) / 2) * apart;
    y[node] = centre[1] + py * room + Math.sin((from + to) / 2) * apart;
  });
  const writer = life.write && life.reached ? life.order[0] : -1;
  [x[-1], y[-1]] = writer < 0 ? centre : [x[writer], y[writer]];
}

/** @param {View} view @param {{ angle: number, look: number }} cut */
function drawCut({ pen, centre: [x, y], radius }, { angle, look }) {
  pen.strokeStyle = colourOf(look);
  pen.globalAlpha = opened;
  pen.lineWidth = 2;
  pen.setLineDash([2, 7]);
  strokeLine(pen, [x, y], [x + Math.cos(angle) * radius, y + Math.sin(angle) * radius]);
  pen.setLineDash([]);
  pen.globalAlpha = 1;
}

/** @param {View} view */
function drawNodes(view) {
  const { pen, life, moment, x, y, dot, run } = view;
  const off = nodesOff(run, timeShown(life, moment));
  for (const node of life.learned.keys()) {
    const served = lookServed(life, node, moment);
    const look = served ?? {
      colour: knows(life, node, moment) ? colours.ink : '',
      since: life.learned[node],
    };
    if (off.get(node) === 'down') look.colour = '';
    drawNode(view, node, look);
    if (dot > 9) {
      const on = served ? colours['on-value'] : colours['on-ink'];
      const colour = look.colour ? on : colours.soft;
      write(pen, String(node), x[node], y[node] + 0.5, { colour, align: 'center', size: dot > 13 ? 12 : 11 });
    }
    const state = off.get(node);
    if (state) drawOff(view, node, state);
  }
}

/**
 * @param {View} view
 * @param {number} node
 * @param {{ colour: string, since: number }} look an empty colour: the node has no version
 */
function drawNode({ pen, life, moment, x, y, dot, crowd, flight }, node, { colour, since }) {
  const fresh = stage.playing && !isCalm() ? Math.max(0, 1 - (moment - since) / (flight * 0.8)) : 0;
  const missed = life.reached > 0 && moment >= life.span && life.missing.includes(node);
  circle(pen, x[node], y[node], dot * (colour ? 1 + 0.16 * fresh : 1));
  pen.fillStyle = colour || colours.bg;
  pen.fill();
  if (colour) return;
  pen.strokeStyle = missed ? colours.fg : colours.mid;
  pen.lineWidth = missed ? 2.5 : crowd ? 0.8 : 1.2;
  pen.globalAlpha = crowd && !missed ? 0.7 : 1;
  pen.stroke();
  pen.globalAlpha = 1;
}

/**
 * Strikes through nodes that are down, but not their number. Draws two bars below paused nodes.
 * @param {View} view
 * @param {number} node
 * @param {'down' | 'paused'} state
 */
function drawOff({ pen, x, y, dot, crowd }, node, state) {
  pen.strokeStyle = colours.fg;
  pen.lineWidth = crowd ? 1 : 2;
  for (const side of [-1, 1]) {
    const [near, far] = [side * dot * 0.6, side * dot * 1.05];
    if (state === 'down') strokeLine(pen, [x[node] + near, y[node] - near], [x[node] + far, y[node] - far]);
    else
      strokeLine(pen, [x[node] + side * 3.5, y[node] + dot + 4], [x[node] + side * 3.5, y[node] + dot + 10]);
  }
}

/**
 * Draws the initiator in the centre, unless nodes write the versions, and the outer ring that marks the
 * commit.
 * @param {View} view
 */
function drawCentre({ pen, run, life, moment, centre: [x, y], radius, dot, flight }) {
  const size = Math.min(6, dot * 0.8);
  pen.fillStyle = colours.bg;
  pen.strokeStyle = colours.fg;
  pen.lineWidth = 1.6;
  if (run.weight === 1 && !life.write && !life.history) {
    strokeLine(pen, [x, y - size], [x + size, y], [x, y + size], [x - size, y], [x, y - size]);
    pen.fill();
    pen.stroke();
  }
  if (moment < life.committed) return;
  const closed = isCalm()
    ? 1
    : 1 -
      (1 - Math.min(1, (moment - life.committed) / Math.min(flight * 3, stage.window - life.committed))) ** 3;
  pen.strokeStyle = colours.ink;
  pen.lineWidth = 2.5;
  pen.beginPath();
  pen.arc(x, y, radius + 2, -Math.PI / 2, -Math.PI / 2 + 2 * Math.PI * closed);
  pen.stroke();
}

/**
 * Draws a ring around the selected node. In a large cluster without a selection, rings and numbers the nodes
 * that missed the version, if there are only a few.
 * @param {View} view
 * @param {number} chosen
 */
function drawChosen({ pen, life, moment, x, y, dot, crowd, centre }, chosen) {
  const few = crowd && moment >= life.span && life.missing.length <= 3 ? life.missing : [];
  const ringed = chosen >= 0 && chosen < x.length ? [chosen] : few;
  for (const node of ringed) {
    pen.strokeStyle = colours.fg;
    pen.lineWidth = 2;
    circle(pen, x[node], y[node], dot + (crowd ? 6 : 3.5));
    pen.stroke();
    if (!crowd) continue;
    const below = y[node] + (y[node] > centre[1] ? -1 : 1) * (dot + 19);
    const half = pen.measureText(String(node)).width / 2 + 6;
    pen.fillStyle = colours.bg;
    pen.fillRect(x[node] - half, below - 10, 2 * half, 20);
    write(pen, String(node), x[node], below, { colour: colours.fg, align: 'center', size: 13, weight: 600 });
  }
}
