// The state of the "versions" view (the "stage"): the displayed version or key, and the playback position.

import { placesOf } from './places.js';
import { END, typicalOf } from './recording.js';

export const stage = {
  run: /** @type {Run} */ (/** @type {unknown} */ (null)),
  view: /** @type {ViewName} */ ('versions'),
  life: /** @type {Life | null} */ (null),
  moment: 0, // The playback position, in ms since the version was published.
  playing: false,
  speed: 1,
  chosen: -1, // The selected node, or -1.
  pointed: -1, // The node under the pointer, or -1.
  following: true, // Whether a live page shows the present rather than a replay.
  places: /** @type {Places | null} */ (null),
  before: /** @type {Places | null} */ (null), // The previous layout, for the transition.
  moved: -Infinity, // When the transition began.
  typical: /** @type {number[][]} */ ([]),
  window: 1, // The length of the time axis, in ms.
  awake: 0, // Redraw until this `performance.now()`, since an animation may be running.
};

export const isCalm = () => matchMedia('(prefers-reduced-motion: reduce)').matches;

/** Whether the page shows a running cluster as it is now. */
export const isPresent = () => stage.run.live && stage.following && !stage.life?.history;

/** The time of the run, in ms, whose faults and outages the disc shows. @param {Life} life @param {number} moment */
export const timeShown = (life, moment) => (isPresent() ? END : life.published + moment);

/** @type {(() => void)[]} */
const listeners = [];
/** @param {() => void} listener called when the displayed version, node or state changes */
export const onChange = (listener) => listeners.push(listener);
export function changed() {
  wake();
  for (const listener of listeners) listener();
}

/** Keeps redrawing the canvases for a short time. */
export function wake() {
  stage.awake = performance.now() + 2500;
}

/** Displays a version or key at the playback position `moment`. @param {Life} life @param {number} moment */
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
 * The length of the time axis, in ms. All versions share one scale, except for the slowest, which would not
 * fit.
 * @param {Run} run
 * @param {Life} life
 */
function windowOf(run, life) {
  if (life.history) return life.span;
  const spans = run.lives.map(({ span }) => span).sort((a, b) => a - b);
  return Math.max(life.span, spans[Math.floor(0.95 * (spans.length - 1))] ?? 1000) * 1.08;
}

/**
 * Selects the next (`by` = 1) or previous (-1) version, or only a lost one.
 * @param {number} by @param {boolean} lostOnly
 */
export function step(by, lostOnly) {
  const { run, life, playing } = stage;
  const lives = run.lives.filter((other) => !lostOnly || other.end === 'lost' || other === life);
  const next = lives[(lives.indexOf(/** @type {Life} */ (life)) + by + lives.length) % lives.length];
  if (next) choose(next, playing ? 0 : Infinity);
}

/**
 * Like `showLife`, for a version that the user selected. Stops following a live cluster.
 * @param {Life} life @param {number} [moment]
 */
export function choose(life, moment = Infinity) {
  stage.following = false;
  showLife(life, moment);
}

/** Returns a live page from a replay or a key to the present. */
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

/** Pauses playback at `moment`. @param {number} moment */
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

/** The playback rate, in ms of the run per real ms. At speed 1, the whole time axis takes seven seconds. */
export const pace = () => (stage.window / 7000) * stage.speed;
