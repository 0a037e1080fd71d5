// Pointer, keyboard and button input for the "versions" view.

import { readTheme } from './canvas.js';
import { momentAt } from './climb.js';
import { lifeAt } from './columns.js';
import { nodeAt } from './disc.js';
import { byId } from './dom.js';
import { backToNow, changed, choose, chooseNode, play, scrub, stage, step, wake } from './stage.js';

const SPEEDS = [1, 2, 0.25, 0.5];

export function listenToHands() {
  byId('play').onclick = play;
  byId('speed').onclick = () => {
    stage.speed = SPEEDS[(SPEEDS.indexOf(stage.speed) + 1) % SPEEDS.length];
    changed();
  };
  byId('now').onclick = backToNow;
  byId('theme').onclick = turnTheme;
  matchMedia('(prefers-color-scheme: dark)').onchange = repaint;
  onresize = changed;
  drag(byId('climb'), (x) => scrub(momentAt(x)));
  drag(byId('columns'), (x) => {
    const life = lifeAt(x);
    if (life && life !== stage.life) choose(life, stage.playing ? 0 : Infinity);
  });
  listenToDisc(byId('disc'));
  document.addEventListener('visibilitychange', wake);
  document.addEventListener('contextrestored', wake, true);
  onkeydown = pressed;
}

function repaint() {
  readTheme();
  changed();
}

function turnTheme() {
  const { dataset } = document.documentElement;
  const dark = dataset.theme ? dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
  dataset.theme = dark ? 'light' : 'dark';
  repaint();
}

/**
 * @param {HTMLElement} element
 * @param {(x: number) => void} follow
 */
export function drag(element, follow) {
  element.onpointerdown = (event) => {
    element.setPointerCapture(event.pointerId);
    follow(event.offsetX);
  };
  element.onpointermove = (event) => {
    if (element.hasPointerCapture(event.pointerId)) follow(event.offsetX);
  };
}

/** @param {HTMLElement} disc */
function listenToDisc(disc) {
  disc.onpointermove = (event) => point(nodeAt(event.offsetX, event.offsetY));
  disc.onpointerleave = () => point(-1);
  disc.onclick = (event) => {
    const node = nodeAt(event.offsetX, event.offsetY);
    chooseNode(node === stage.chosen ? -1 : node);
  };
}

/** @param {number} node */
function point(node) {
  if (node !== stage.pointed) wake();
  stage.pointed = node;
}

/**
 * Keyboard shortcuts. The arrow keys change the version, or the time if the climb plot has the focus, or the
 * node if the disc has it.
 * @type {Record<string, (shift: boolean, on: string) => void>}
 */
const KEYS = {
  ' ': play,
  '.': () => scrub(stage.moment + stage.window / 60),
  ',': () => scrub(stage.moment - stage.window / 60),
  ArrowRight: (shift, on) => turn(1, shift, on),
  ArrowLeft: (shift, on) => turn(-1, shift, on),
  Escape: () => {
    if (!stage.life?.history) backToNow();
    chooseNode(-1);
  },
};

/** @param {number} by @param {boolean} shift @param {string} on */
function turn(by, shift, on) {
  const nodes = stage.life?.learned.length ?? 0;
  if (on === 'climb') scrub(stage.moment + (by * stage.window) / 60);
  else if (on === 'disc') chooseNode(((stage.chosen + 1 + by + nodes + 1) % (nodes + 1)) - 1);
  else step(by, shift);
}

/** @param {KeyboardEvent} event */
function pressed(event) {
  const { tagName, id } = /** @type {HTMLElement} */ (event.target);
  const act = KEYS[event.key];
  if (
    !act ||
    stage.view !== 'versions' ||
    /INPUT|SELECT/.test(tagName) ||
    (event.key === ' ' && /^(BUTTON|A)$/.test(tagName)) ||
    event.ctrlKey ||
    event.metaKey ||
    event.altKey
  )
    return;
  event.preventDefault();
  act(event.shiftKey, id);
}
