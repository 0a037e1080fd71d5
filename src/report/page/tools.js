// Pointer, touch and keyboard input for the message diagram, and its filter fields.

import { entryAt } from './arrows.js';
import { arrange, chooseEntry, desk, filterBy, follow, LOGS, redraw, showFinding } from './desk.js';
import { stepEntry, zoomBy } from './desk.js';
import { byId, make } from './dom.js';
import { gravest } from './plot.js';
import { shortened } from './text.js';

const MOST_TYPES = 200;

/** @param {string} id */
const fieldById = (id) => /** @type {HTMLInputElement} */ (byId(id));

export function listenToTools() {
  const scroller = byId('scroller');
  scroller.onscroll = redraw;
  scroller.onkeydown = pressedOnDiagram;
  new ResizeObserver(() => scroller.clientHeight && arrange()).observe(scroller);
  byId('diagram').onclick = ({ offsetX, offsetY }) => {
    if (desk.drawn) chooseEntry(entryAt(desk.drawn.sheet, desk.drawn.visible, offsetX, offsetY));
    byId('detail').classList.add('asked');
  };
  byId('closer').onclick = () => zoomBy(2);
  byId('farther').onclick = () => zoomBy(0.5);
  listenToZoom(byId('diagram'));
  listenToFilters(desk.journal);
}

/**
 * Zooms on Ctrl+wheel, which is how touchpads report a pinch, and on a two-finger pinch.
 * @param {HTMLElement} canvas
 */
function listenToZoom(canvas) {
  /** @param {WheelEvent} event */
  const wheel = (event) => {
    if (!event.ctrlKey) return;
    event.preventDefault();
    zoomBy(2 ** Math.max(-1, Math.min(1, -event.deltaY / 100)), event.offsetY);
  };
  let spread = 0;
  /** @param {TouchEvent} event */
  const pinch = (event) => {
    if (event.touches.length !== 2) return;
    if (event.cancelable) event.preventDefault();
    const [a, b] = event.touches;
    const now = Math.max(1, Math.hypot(a.clientX - b.clientX, a.clientY - b.clientY));
    const middle = (a.clientY + b.clientY) / 2 - canvas.getBoundingClientRect().top;
    if (event.type === 'touchmove') zoomBy((now / spread) ** 2, middle);
    spread = now;
  };
  canvas.addEventListener('wheel', wheel, { passive: false });
  canvas.addEventListener('touchstart', pinch, { passive: false });
  canvas.addEventListener('touchmove', pinch, { passive: false });
}

/** @param {string} id @param {[string | number, string][]} options @param {(value: string) => void} act */
const offer = (id, options, act) => {
  byId(id).append(...options.map(([value, text]) => make('option', { value }, shortened(text, 50))));
  byId(id).onchange = () => act(fieldById(id).value);
};

/** @param {Journal} journal */
function listenToFilters({ findings, names, types, logged, run }) {
  const kinds = [...types.filter(Boolean).slice(0, MOST_TYPES).sort(), ...(logged.length ? [LOGS] : [])];
  offer(
    'finding',
    findings.map((finding, i) => [i, finding.title]),
    (i) => showFinding(findings[i ? Number(i) : -1]),
  );
  offer(
    'of-node',
    names.slice(0, run.nodes).map((name, node) => [node, name]),
    (node) => filterBy({ node: Number(node) }),
  );
  offer(
    'of-type',
    kinds.map((type) => [type, type]),
    (type) => filterBy({ type }),
  );
  byId('of-text').oninput = () => filterBy({ text: fieldById('of-text').value });
  byId('of-version').onchange = () =>
    follow(run.lives.find(({ id }) => id === Number(fieldById('of-version').value)));
  byId('finding').hidden = !findings.length;
  byId('following').hidden = !run.lives.length;
}

/** Updates the filter fields from the diagram's state. */
export function showTools() {
  const { finding, filter, life, journal } = desk;
  fieldById('finding').value = finding ? String(journal.findings.indexOf(finding)) : '';
  fieldById('of-node').value = String(filter.node);
  fieldById('of-type').value = filter.type;
  fieldById('of-text').value = filter.text;
  fieldById('of-version').value = String(life?.id ?? '');
}

/** @type {Record<string, (shift: boolean) => void>} */
const DIAGRAM_KEYS = {
  ArrowDown: (shift) => stepEntry(1, !shift),
  ArrowUp: (shift) => stepEntry(-1, !shift),
  '+': () => zoomBy(2),
  '=': () => zoomBy(2),
  '-': () => zoomBy(0.5),
  Escape: () => showFinding(desk.finding ?? gravest(desk.journal)),
};

/** @param {KeyboardEvent} event */
function pressedOnDiagram(event) {
  const act = DIAGRAM_KEYS[event.key];
  if (!act || event.ctrlKey || event.metaKey || event.altKey) return;
  event.preventDefault();
  act(event.shiftKey);
}
