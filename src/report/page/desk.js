// The state of the message diagram (the "desk"): its finding, filter, zoom level and selected entry. A
// "strong" entry is emphasized and gets a full row, and the other entries are drawn faintly.

import { byId, canvasById } from './dom.js';
import { drawDiagram, HEAD } from './diagram.js';
import { plotOf } from './plot.js';
import { pointsBefore, pointsOf, ROW, rowsOf } from './rows.js';

export const LOGS = 'log lines'; // A pseudo message type in the filter, which selects log lines.
const NO_FILTER = { node: -1, type: '', text: '', bytes: '' };

/** @type {Desk} */
export const desk = {
  journal: /** @type {Journal} */ (/** @type {unknown} */ (null)),
  finding: undefined,
  plot: null,
  life: undefined,
  filter: NO_FILTER,
  entries: [],
  rows: { points: [], folds: [], height: 0, tightest: ROW, hasLogs: false },
  zoom: 1,
  chosen: null,
  drawn: null,
  onChange: () => {},
};
let isDue = false;

const roomInView = () => byId('scroller').clientHeight - HEAD;

export function redraw() {
  if (isDue) return;
  isDue = true;
  requestAnimationFrame(() => {
    isDue = false;
    if (!byId('scroller').clientWidth) return; // Another view is active.
    desk.drawn = drawDiagram(canvasById('diagram'), desk, byId('scroller').scrollTop);
  });
}

/** Shows the timeline of a finding, or without one the whole run from time 0. @param {Finding} [finding] */
export function showFinding(finding) {
  const plot = finding ? plotOf(desk.journal, finding) : null;
  const life = desk.journal.run.lives.find(({ id }) => id === finding?.version);
  Object.assign(desk, { finding, plot, life, filter: NO_FILTER, zoom: 1, chosen: plot?.suspect ?? null });
  gather();
  const first = desk.rows.points.find(({ entry, at }) => entry.strong && (plot || at > 0));
  byId('scroller').scrollTop = desk.rows.height < roomInView() + 2 * ROW ? 0 : (first?.y ?? 0) - 2 * ROW;
  if (desk.chosen) reveal(desk.chosen);
}

/** Emphasizes the messages that carry a version. @param {Life} [life] if omitted, all messages */
export function follow(life) {
  Object.assign(desk, { finding: undefined, plot: null, life, zoom: 1, chosen: null });
  gather();
  goToTime((life?.published ?? 0) * 1000);
}

/** @param {Partial<Desk['filter']>} change */
export function filterBy(change) {
  const time = pointInView(0)?.at ?? 0;
  desk.filter = { ...desk.filter, ...change };
  desk.filter.bytes = String.fromCharCode(...new TextEncoder().encode(desk.filter.text));
  gather();
  goToTime(time);
}

/** @param {number} time */
export function goToTime(time) {
  const { points } = desk.rows;
  byId('scroller').scrollTop =
    (points[pointsBefore(points, ({ at }) => at >= time)] ?? points.at(-1))?.y - 2 * ROW;
}

/** @param {Entry} entry */
function passes({ kind, from, to, type, body }) {
  const { filter } = desk;
  if (kind === 'note') return true;
  if (filter.node >= 0 && from !== filter.node && to !== filter.node) return false;
  if (kind === 'line') return (!filter.type || filter.type === LOGS) && body.includes(filter.text);
  return (!filter.type || filter.type === type) && body.includes(filter.bytes);
}

/**
 * A predicate for the entries to emphasize. With a filter on type or text, that is every match.
 * @returns {(entry: Entry) => boolean}
 */
function strength() {
  const { plot, life, filter, journal } = desk;
  if (filter.type || filter.text) return () => true;
  if (plot?.steps.size) return (entry) => plot.steps.has(entry);
  if (!life || journal.servers) return () => true;
  return ({ kind, versions }) => kind === 'note' || versions.includes(life.id);
}

function gather() {
  const { sent, logged, edges } = desk.journal;
  const notes = new Set([
    ...edges,
    ...[...(desk.plot?.steps.keys() ?? [])].filter(({ kind }) => kind === 'note'),
  ]);
  const isStrong = strength();
  desk.entries = [...notes, ...sent, ...logged].filter(passes);
  for (const entry of desk.entries) entry.strong = isStrong(entry);
  if (desk.chosen && !passes(desk.chosen)) desk.chosen = null;
  desk.rows.points = pointsOf(desk.entries);
  arrange();
  desk.onChange();
}

export function arrange() {
  desk.rows = rowsOf(desk.rows.points, desk.zoom, roomInView());
  byId('diagram').style.height = `${roomInView() + HEAD}px`;
  byId('roll').style.height = `${desk.rows.height + HEAD}px`;
  redraw();
}

/** The first point at least `down` pixels below the top of the view. @param {number} down */
export function pointInView(down) {
  const { points } = desk.rows;
  const place = byId('scroller').scrollTop + down;
  return points[pointsBefore(points, ({ y }) => y >= place)] ?? points.at(-1);
}

/**
 * Zooms around the height `y` of the canvas, or by default around the selected entry.
 * @param {number} factor @param {number} [y]
 */
export function zoomBy(factor, y) {
  const scroller = byId('scroller');
  const chosen = (desk.chosen?.y ?? -1) - scroller.scrollTop;
  const point = pointInView(
    y === undefined ? (chosen >= 0 && chosen < roomInView() ? chosen - 0.01 : roomInView() / 2) : y - HEAD,
  );
  const isAtLimit =
    factor > 1
      ? desk.zoom >= 1 && desk.rows.tightest >= ROW
      : desk.zoom <= 1 && desk.rows.height < roomInView();
  if (!point || isAtLimit) return;
  const down = point.y - scroller.scrollTop;
  desk.zoom = Math.max(1e-6, Math.min(1e6, desk.zoom * factor));
  arrange();
  scroller.scrollTop = point.y - down;
}

/** @param {Entry} entry */
function reveal({ y, yEnd }) {
  const scroller = byId('scroller');
  const down = y - scroller.scrollTop;
  const below = Math.min(yEnd - y, roomInView() / 2);
  if (down < ROW || down + below > roomInView() - ROW) scroller.scrollTop = y - roomInView() / 2 + below / 2;
}

/** @param {Entry | null} entry */
export function chooseEntry(entry) {
  if (entry && !passes(entry)) filterBy(NO_FILTER);
  desk.chosen = entry;
  if (entry) reveal(entry);
  redraw();
  desk.onChange();
}

/**
 * Selects the next entry if `by` is 1, or the previous one if it is -1.
 * @param {number} by @param {boolean} strongOnly
 */
export function stepEntry(by, strongOnly) {
  const { points } = desk.rows;
  const own = points.findIndex(({ entry }) => entry === desk.chosen);
  for (let i = own < 0 ? points.indexOf(pointInView(0)) : own + by; points[i]; i += by)
    if (!points[i].arrives && (points[i].entry.strong || !strongOnly)) return chooseEntry(points[i].entry);
}
