// What is on stage: one version, at one moment of its life.

import { placesOf } from './places.js';
import { END, typicalOf } from './recording.js';

export const stage = {
  run: /** @type {Run} */ (/** @type {unknown} */ (null)),
  view: /** @type {ViewName} */ ('versions'),
  life: /** @type {Life | null} */ (null),
  moment: 0, // ms since the version was published
  playing: false,
  speed: 1,
  chosen: -1, // the node that the words are about
  pointed: -1, // the node under the pointer
  following: true, // live: the page shows the present, and not the replay of a version
  places: /** @type {Places | null} */ (null),
  before: /** @type {Places | null} */ (null), // nodes move from here
  moved: -Infinity, // when they began to
  typical: /** @type {number[][]} */ ([]),
  window: 1, // how many ms of a life are shown
  awake: 0, // until then something may move
};

export const isCalm = () => matchMedia('(prefers-reduced-motion: reduce)').matches;

/** Whether the page shows a running cluster as it is now. */
export const isPresent = () => stage.run.live && stage.following && !stage.life?.history;

/** The time of the run, in ms, whose faults and outages the disc shows. @param {Life} life @param {number} moment */
export const timeShown = (life, moment) => (isPresent() ? END : life.published + moment);

/** @type {(() => void)[]} */
const listeners = [];
/** @param {() => void} listener called when another version, node or state is on stage */
export const onChange = (listener) => listeners.push(listener);
export function changed() {
  wake();
  for (const listener of listeners) listener();
}

/** The pictures are drawn anew for a while. */
export function wake() {
  stage.awake = performance.now() + 2500;
}

/** Brings a version on stage. @param {Life} life @param {number} moment */
export function showLife(life, moment) {
  stage.before = stage.life && !isCalm() && !stage.run.live ? stage.places : null;
  stage.moved = performance.now();
  stage.life = life;
  stage.places = placesOf(stage.run, life);
  stage.typical = typicalOf(stage.run);
  stage.window = windowOf(stage.run, life);
  stage.moment = Math.min(moment, stage.window);
  if (!stage.run.live) stage.chosen = -1;
  changed();
}

/**
 * The time that is shown. It is the same for all versions, except for the slowest: their end would be cut
 * off.
 * @param {Run} run
 * @param {Life} life
 */
function windowOf(run, life) {
  if (life.history) return life.span;
  const spans = run.lives.map(({ span }) => span).sort((a, b) => a - b);
  return Math.max(life.span, spans[Math.floor(0.95 * (spans.length - 1))] ?? 1000) * 1.08;
}

/** The next version, or the next lost one. @param {number} by @param {boolean} lostOnly */
export function step(by, lostOnly) {
  const { run, life, playing } = stage;
  const lives = run.lives.filter((other) => !lostOnly || other.end === 'lost' || other === life);
  const next = lives[(lives.indexOf(/** @type {Life} */ (life)) + by + lives.length) % lives.length];
  if (next) choose(next, playing ? 0 : Infinity);
}

/** As `showLife`, for a version that somebody asked for. @param {Life} life @param {number} [moment] */
export function choose(life, moment = Infinity) {
  stage.following = false;
  showLife(life, moment);
}

/** Leaves a replay or a key. */
export function backToNow() {
  if (!stage.run.live) return;
  stage.following = true;
  stage.playing = !isCalm();
  stage.life = null;
}

/** @param {number} node -1: none */
export function chooseNode(node) {
  stage.chosen = node;
  changed();
}

/** Stops at a moment. @param {number} moment */
export function scrub(moment) {
  const wasPlaying = stage.playing || isPresent();
  stage.following = false;
  stage.playing = false;
  stage.moment = Math.max(0, Math.min(stage.window, moment));
  if (wasPlaying) changed();
  else wake();
}

export function play() {
  if (!stage.life) return;
  stage.playing = !stage.playing && !isPresent();
  stage.following = false;
  if (stage.playing && stage.moment >= stage.life.span) stage.moment = 0;
  changed();
}

/** How many ms of the life pass in one ms. A whole life takes seven seconds. */
export const pace = () => (stage.window / 7000) * stage.speed;
