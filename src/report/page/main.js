// The entry point and the animation loop. A saved report shows its embedded recording, and a live page
// fetches one from the cluster.

import { readTheme } from './canvas.js';
import { drawClimb } from './climb.js';
import { drawColumns, heightOf } from './columns.js';
import { listenToControls, showControls } from './controls.js';
import { drawDisc } from './disc.js';
import { byId, canvasById } from './dom.js';
import { listenToHands } from './hands.js';
import { keysOf, lifeOfKey } from './keys.js';
import { connect, liveNow } from './live.js';
import { keepUp } from './present.js';
import { showNotes } from './notes.js';
import { showRecipe } from './recipe.js';
import { embeddedRecording, runOf } from './recording.js';
import { discInWords, fate, momentSentence, presentSentence } from './sentences.js';
import { isCalm, isPresent, onChange, pace, showLife, stage, timeShown } from './stage.js';
import { showView, startViews } from './views.js';
import { showHeading, showLegend, showStory } from './words.js';

let before = 0; // The time of the last frame.
let complete = 0; // The time of the last frame that redrew all canvases.
let said = '';

function showWords() {
  said = '';
  showHeading();
  showNotes(stage.run);
  showRecipe(stage.run);
  showLegend();
  showStory();
  showControls();
  showView();
  const { run } = stage;
  const playing = stage.playing || isPresent();
  const page = byId('page');
  page.classList.toggle('alone', run.lives.length < 2 && !run.live);
  page.classList.toggle('live', run.live && run.controls);
  page.classList.toggle('share', run.weight > 1);
  page.classList.toggle('keyed', stage.life?.history !== undefined);
  page.classList.toggle('empty', !run.lives.length && !run.live);
  byId('play').classList.toggle('playing', playing);
  byId('play').setAttribute('aria-label', playing ? 'Pause' : 'Play');
  byId('now').hidden = !run.live || isPresent();
  byId('speed').hidden = isPresent() || (run.live && stage.life?.history !== undefined);
  byId('speed').textContent = `${Number(pace().toPrecision(pace() < 0.1 ? 1 : 2))}× speed`;
  byId('columns').style.height = `${heightOf(run)}px`;
}

/** Updates the caption and the ARIA values that describe the canvases to screen readers. */
function say() {
  const { run, life, moment, chosen } = stage;
  if (!life) return;
  const ago = liveNow() - life.published;
  const replay = run.live && !life.history ? `Replay from ${Math.round(ago / 1000)} s ago. ` : '';
  const sentence = isPresent()
    ? presentSentence(run, life, moment, ago)
    : replay + momentSentence(run, life, moment);
  const second = run.live && life.history ? Math.floor(liveNow() / 1000) : '';
  const now = `${life.id} ${chosen} ${sentence} ${second}`;
  if (now === said) return;
  said = now;
  byId('moment').textContent = sentence;
  if (life.history) showStory();
  describe('climb', moment, stage.window, sentence);
  describe('columns', run.lives.indexOf(life) + 1, run.lives.length, fate(run, life));
  const node = chosen < 0 ? '' : ` Node ${chosen} is chosen.`;
  describe(
    'disc',
    chosen + 1,
    life.learned.length,
    discInWords(run, life, sentence, timeShown(life, moment)) + node,
  );
}

/** @param {string} id @param {number} value @param {number} most @param {string} text */
function describe(id, value, most, text) {
  const element = byId(id);
  element.ariaValueMin = '0';
  element.ariaValueMax = String(Math.round(most));
  element.ariaValueNow = String(Math.round(Math.min(value, most)));
  element.ariaValueText = text;
}

/** @param {number} passed ms since the last frame */
function advance(passed) {
  const { life, run } = stage;
  if (isPresent()) return keepUp(liveNow());
  if (!stage.playing || !life) return;
  if (run.live && life.history) {
    const step = isCalm() ? 1000 : 100;
    life.published = Math.floor((liveNow() - life.span) / step) * step;
    stage.moment = stage.window;
    return;
  }
  stage.moment += passed * pace();
  const end = Math.min(stage.window, life.span * 1.02 + stage.window * 0.06);
  if (stage.moment < end) return;
  stage.playing = false;
  stage.moment = stage.window;
  showWords();
}

/**
 * Draws one frame. A live page redraws less often, to leave the processor to the cluster.
 * @param {number} now
 */
function frame(now) {
  requestAnimationFrame(frame);
  const { run } = stage;
  if (stage.view !== 'versions' || (run.live && now - before < 30)) return;
  advance(Math.min(50, now - before));
  before = now;
  if (!stage.playing && !run.live && now >= stage.awake) return;
  const all = !run.live || now - complete >= 100;
  drawDisc(canvasById('disc'), now);
  if (all || !stage.life?.history) drawClimb(canvasById('climb'));
  if (!all) return;
  complete = now;
  drawColumns(canvasById('columns'), liveNow());
  say();
}

/** Whether the run may have ended just before the missing nodes got the version. @param {Life} life */
const isCutShort = ({ fates, missing }) =>
  fates.some(([end, counts]) => end === 'under_way' && missing.every((node) => counts[node] > 0));

/**
 * The version to show first: the newest in a live run, else preferably a lost one that reached some node,
 * else the slowest.
 * @param {Run} run
 */
function mostTelling({ lives, live }) {
  if (live) return lives.findLast((life) => life.end !== 'open');
  const lost = lives.filter((life) => life.end === 'lost');
  const entered = lost.filter((life) => life.reached);
  return (
    entered.find((life) => life.missed && !isCutShort(life)) ??
    entered[0] ??
    lost[0] ??
    [...lives].sort((a, b) => b.span - a.span)[0]
  );
}

/**
 * Applies the URL fragment. #v=16&at=1.2&node=4 selects a version, a time (in seconds, or "end") and a node.
 * #key=key1 selects a key.
 */
function openPlace() {
  const { run } = stage;
  const place = new URLSearchParams(location.hash.slice(1));
  const version = run.lives.find(({ id }) => String(id) === place.get('v'));
  const keys = keysOf(run);
  const key = keys.find((each) => each === place.get('key')) ?? keys[0];
  const life = version ?? (key === undefined ? mostTelling(run) : lifeOfKey(run, key));
  const follows = run.live && life?.history !== undefined;
  stage.playing = !place.has('at') && (follows || !isCalm());
  if (!life) return;
  stage.following = !version && !place.has('at');
  const at = place.has('at') ? Number(place.get('at')) * 1000 : isCalm() ? Infinity : 0;
  showLife(life, Number.isNaN(at) ? Infinity : at);
  if (place.has('node')) stage.chosen = Number(place.get('node'));
}

async function start() {
  readTheme();
  const recording = await embeddedRecording();
  stage.run = recording ? runOf(recording, false) : await connect();
  openPlace();
  if (stage.run.traffic) startViews(stage.run, stage.run.traffic);
  onChange(showWords);
  addEventListener('hashchange', openPlace);
  listenToHands();
  listenToControls();
  showWords();
  requestAnimationFrame(frame);
}

start().catch((error) => {
  byId('headline').textContent = 'There is no run to show';
  throw error;
});
