// Renders the page's text into the DOM: the heading, the legend, and the explanation of a version or key.

import { lookOf, markElement } from './canvas.js';
import { byId, make, refill } from './dom.js';
import { groupsAt, keysOf, lifeOfKey, serves } from './keys.js';
import { headline, summary, verdictSentence } from './sentences.js';
import { choose, chooseNode, showLife, stage } from './stage.js';
import { storyOf, wayTo } from './story.js';
import { capital, counted, digits, duration, shortened } from './text.js';

const MOST_NUMBERS = 8; // The maximum number of buttons for lost versions.
const MOST_KEYS = 8;
const MOST_NAMES = 8; // The maximum number of nodes to name for one value.
const MOST_STEPS = 10; // The maximum length of the list of values that a node served.
const MOST_COLUMNS = 6; // The maximum number of lost versions in the table of suggestions.

export function showHeading() {
  const { run } = stage;
  const time = run.virtual ? 'virtual time' : run.world === 'sim' ? 'simulated' : 'live';
  const world = run.live ? '' : `, ${time}, seed ${run.seed}`;
  byId('name').textContent = shortened(run.name, 80) + world;
  document.title = `${run.name} – Hearsay`;
  byId('headline').textContent = headline(run);
  showVerdict(verdictSentence(run));
  byId('summary').textContent = summary(run);
  // Replacing a button while it is pressed would lose the click.
  if (!byId('lost').matches(':active')) refill(byId('lost'), ...lostNumbers(run));
  refill(byId('keys'), ...keyNames(run));
}

/** Shows a sentence in the style of the verdict. An empty one takes no room. @param {string} sentence */
export function showVerdict(sentence) {
  const line = byId('verdict');
  line.textContent = sentence;
  line.className = stage.run.verdict ?? '';
  line.hidden = !sentence;
}

/** @param {Run} run */
function lostNumbers({ lives, live }) {
  const lost = lives.filter((life) => life.end === 'lost');
  if (!lost.length || lives.length === 1) return [];
  const near = lost.findIndex((life) => life.id >= (stage.life?.id ?? 0));
  const seen = around(lost, live || near < 0 ? lost.length : near, MOST_NUMBERS);
  const buttons = seen.map((life) =>
    pick(`lost-${life.id}`, `Lost version ${life.id}`, `#${life.id}`, life === stage.life, () =>
      choose(life),
    ),
  );
  return [
    make(
      'span',
      {},
      `${capital(counted(lost.length, 'version'))} lost${lost.length > seen.length ? ', such as' : ':'}`,
    ),
    ...buttons,
  ];
}

/** @param {Run} run */
function keyNames(run) {
  const keys = keysOf(run);
  const chosen = stage.life?.history?.key ?? '';
  const seen = around(keys, keys.indexOf(chosen), MOST_KEYS);
  const buttons = seen.map((key) =>
    pick(`key-${keys.indexOf(key)}`, `Key ${key}`, shortened(key, 16), key === chosen, () => chooseKey(key)),
  );
  return keys.length ? [make('span', {}, 'Key'), ...buttons, ...ofAll(keys, seen)] : [];
}

/** Displays a key. @param {string} key */
function chooseKey(key) {
  stage.playing ||= stage.run.live;
  showLife(lifeOfKey(stage.run, key), stage.playing ? 0 : Infinity);
}

/** @param {string} id @param {string} label @param {string} text @param {boolean} pressed @param {() => void} onclick */
const pick = (id, label, text, pressed, onclick) =>
  make('button', { id, 'aria-label': label, 'aria-pressed': String(pressed), onclick }, text);

/** @param {unknown[]} all @param {unknown[]} seen */
const ofAll = (all, seen) => (all.length > seen.length ? [make('span', {}, `of ${digits(all.length)}`)] : []);

/**
 * At most `most` consecutive items of `list`, centred on the index `place`.
 * @template T
 * @param {T[]} list
 * @param {number} place
 * @param {number} most
 */
function around(list, place, most) {
  const start = Math.max(0, Math.min(list.length - most, place - Math.floor(most / 2)));
  return list.slice(start, start + most);
}

/** Updates the legend of the canvases. */
export function showLegend() {
  const { run } = stage;
  if (stage.life?.history)
    return refill(byId('legend'), 'Height: nodes that serve a value. The newest value is at the bottom.');
  if (run.weight > 1)
    return refill(
      byId('legend'),
      make('span', {}, make('i', { class: 'full dot' }), `is about ${digits(run.weight)} nodes`),
    );
  const taken = new Set(run.lives.flatMap((life) => life.losses.map((loss) => loss.fault)));
  const takers = [...taken]
    .sort((a, b) => a - b)
    .filter((fault) => run.faults[fault])
    .map((fault) => make('span', {}, markElement(fault), run.faults[fault].name));
  const anyDropped = takers.length > 0;
  const failed = `${anyDropped ? 'or ' : ''}sent to a down node`;
  if (taken.has(-1)) takers.push(make('span', {}, markElement(lookOf(run, -1)), failed));
  const some = run.lives.some((life) => life.unshown.length);
  const subject = some ? 'Some of the messages' : 'Messages';
  const news = anyDropped ? `${subject} dropped by` : subject;
  const typical = stage.typical.length
    ? [make('span', {}, make('i', { class: 'typical' }), 'typical of this run')]
    : [];
  refill(byId('legend'), ...(takers.length ? [make('span', {}, news), ...takers] : []), ...typical);
}

/** Shows the explanation for the displayed version, or for the selected node. */
export function showStory() {
  const { run, life, chosen } = stage;
  if (!life || (!life.id && !life.history)) return refill(byId('story'));
  if (life.history) return refill(byId('story'), ...showServed(life));
  const { title, text, way } = storyOf(run, life, chosen);
  const parts = text.map((part) => (typeof part === 'string' ? part : faultName(run, part)));
  const more =
    way >= 0 && !run.live ? wayList(life, way, chosen === way ? 'How it got there' : 'The slowest path') : [];
  const saving =
    life.end === 'lost' && run.remedies.length && !(life.learned[chosen] < Infinity)
      ? remedyTable(run, life)
      : [];
  refill(byId('story'), make('h2', {}, title), make('p', {}, ...parts), ...(saving.length ? saving : more));
}

/** @param {Run} run @param {Fault} fault */
export function faultName(run, fault) {
  return make('b', { class: `fault-${run.faults.indexOf(fault) % 6}` }, fault.name);
}

/** @param {Life} life @param {number} node @param {string} title */
function wayList(life, node, title) {
  const steps = wayTo(life, node).map((step) =>
    make(
      'li',
      {},
      make('span', {}, duration(life.learned[step])),
      make('button', { id: `way-${step}`, onclick: () => chooseNode(step) }, `node ${step}`),
    ),
  );
  const initiator = make('li', {}, make('span', {}, '0 ms'), 'initiator');
  return [make('h3', {}, title), make('ol', { class: 'way' }, ...(life.write ? [] : [initiator]), ...steps)];
}

/**
 * The table of suggestions: which lost versions each rerun with one change would have saved.
 * @param {Run} run @param {Life} life
 */
function remedyTable(run, life) {
  const lost = run.lives.filter((other) => other.end === 'lost').map((other) => other.id);
  const seen = around(lost, lost.indexOf(life.id), MOST_COLUMNS);
  /** @param {number} id */
  const mine = (id) => (id === life.id ? 'mine' : '');
  const ids = seen.map((id) => make('th', { scope: 'col', class: mine(id) }, String(id)));
  const ends = [
    ['left', 'lost'],
    ['cost', 'sent'],
  ].map(([name, text]) => make('th', { scope: 'col', class: name }, text));
  const rows = run.remedies.map(({ with: change, saves, loses, messages }) => {
    const outcomes = seen.map((id) => make('td', { class: mine(id) }, outcome(saves.includes(id))));
    const left = make('td', { class: 'left' }, digits(lost.length - saves.length + loses.length));
    const sent = make('td', { class: 'cost' }, cost(messages));
    return make('tr', {}, make('th', { scope: 'row' }, plain(change)), ...outcomes, left, sent);
  });
  return [
    make('h3', {}, 'What would have saved it'),
    make('p', { class: 'note' }, `The same run, which lost ${digits(lost.length)}, with one thing changed`),
    make('table', {}, make('tr', {}, make('td'), ...ids, ...ends), ...rows),
    make('p', { class: 'note key' }, outcome(true), ' saved ', outcome(false), ' still lost'),
  ];
}

/** 'cluster.commit = "alive"' → "commit = alive". @param {string} change */
const plain = (change) => change.replace(/^\w+\.(?=\w+ = )/, '').replaceAll('"', '');

/** @param {boolean} saved */
const outcome = (saved) =>
  make('i', { class: saved ? 'full dot' : 'dot', role: 'img', 'aria-label': saved ? 'saved' : 'still lost' });

/**
 * Formats a ratio of message counts: 1.2 → "+20%". Returns "" for a change below 5%.
 * @param {number} messages
 */
function cost(messages) {
  const percent = Math.round((messages - 1) * 100);
  return Math.abs(percent) < 5 ? '' : `${percent > 0 ? '+' : '−'}${Math.abs(percent)}%`;
}

/** @typedef {KeyHistory['writes'][0] | undefined} Written */

/** A coloured dot and the text of a written value. @param {Written} written */
const valueParts = (written) => [
  make('i', { class: written ? `full dot value-${written.look}` : 'dot' }),
  written ? shortened(written.value ?? 'deleted', 16) : 'nothing',
];

/** @param {Life} life */
function showServed(life) {
  const { chosen, moment } = stage;
  return life.history && chosen >= 0
    ? servedList(life.history, chosen, life.published + moment)
    : servedTable(life);
}

/**
 * A table of the values that nodes serve for the displayed key, and which nodes lag behind.
 * @param {Life} life
 */
function servedTable(life) {
  const groups = groupsAt(stage.run, life, stage.moment);
  const rows = groups.map(({ write, nodes, since }, place) => {
    const names = `${nodes.length === 1 ? 'node' : 'nodes'} ${nodes.join(', ')}`;
    return make(
      'tr',
      {},
      make('th', { scope: 'row' }, ...valueParts(life.history?.writes[write])),
      make('td', {}, nodes.length > MOST_NAMES ? `${digits(nodes.length)} nodes` : names),
      make('td', {}, place ? duration(life.published + stage.moment - since) : ''),
    );
  });
  const behind = groups.slice(1).reduce((sum, { nodes }) => sum + nodes.length, 0);
  const title = behind ? `${capital(counted(behind, 'node'))} behind` : 'No node is behind';
  const heads = ['value', 'served by', 'outdated for'].map((text) => make('th', { scope: 'col' }, text));
  return [make('h2', {}, title), make('table', { class: 'served' }, make('tr', {}, ...heads), ...rows)];
}

/**
 * The list of values that one node served for a key, up to `time`.
 * @param {KeyHistory} history
 * @param {number} node
 * @param {number} time
 */
function servedList(history, node, time) {
  const past = history.served[node].filter(({ at }) => at <= time);
  const steps = past
    .slice(1)
    .slice(-MOST_STEPS)
    .map(({ at, write }) =>
      make('li', {}, make('span', {}, duration(at)), ...valueParts(history.writes[write])),
    );
  const title = `Node ${node} ${serves(history, past[past.length - 1].write, false)}`;
  return [make('h2', {}, title), make('ol', { class: 'values' }, ...steps)];
}
