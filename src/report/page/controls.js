// The controls of a live cluster, which change faults, stop nodes and publish versions.

import { byId, make, refill } from './dom.js';
import { freeName, halves, showForm } from './form.js';
import { ask } from './live.js';
import { END, nodesOff } from './recording.js';
import { keysSentence, progressSentence } from './sentences.js';
import { chooseNode, stage } from './stage.js';
import { capital } from './text.js';
import { faultName } from './words.js';

const AT_REST = 600; // The debounce delay of a slider, in ms.

let inHand = ''; // The state from which the fault controls were last built.
let ofNode = ''; // The state from which the node's buttons were last built.

/** The slider values that the cluster has not yet accepted, by fault name. @type {Map<string, string>} */
const wanted = new Map();

export function showControls() {
  const { run } = stage;
  byId('controls').hidden = !run.live || !run.controls;
  if (!run.live || !run.controls) return;
  showNode(run);
  showRules(run);
  run.faults.forEach((fault, place) => {
    const progress = document.getElementById(`progress-${place}`);
    if (progress) progress.textContent = progressSentence(fault);
  });
}

/** @param {Run} run */
function showRules(run) {
  const rules = run.faults.filter((fault) => fault.in_force);
  const state = JSON.stringify(rules.map(({ name, parameters }) => [name, parameters]));
  // Do not rebuild a slider that is in use, since that would interrupt the drag or the key press.
  if (state === inHand || wanted.size > 0 || byId('faults').matches(':active')) return;
  inHand = state;
  const cut = rules.some((fault) => fault.kind === 'partition') ? [] : [cutRow(run)];
  const loss = rules.some(({ kind, parameters }) => kind === 'drop' && 'probability' in parameters)
    ? []
    : [lossRow(run)];
  refill(byId('faults'), ...loss, ...rules.map((fault) => ruleRow(run, fault)), ...cut);
}

/** @param {Run} run @param {Fault} fault */
function ruleRow(run, fault) {
  const path = `/faults/${encodeURIComponent(fault.name)}`;
  const place = run.faults.indexOf(fault);
  const verb = fault.kind === 'partition' ? 'Heal' : 'End';
  const remove = () => {
    wanted.delete(fault.name);
    ask('DELETE', path);
  };
  const end = button(`end-${place}`, verb, remove, `${verb} ${fault.name}`);
  const name = make('span', {}, faultName(run, fault), ` ${fault.kind === fault.name ? '' : fault.kind}`);
  const about = [
    make('small', {}, keysSentence(fault)),
    make('small', { id: `progress-${place}`, class: 'progress' }),
  ];
  if (fault.parameters.probability === undefined)
    return make('div', { class: 'control' }, name, end, ...about);
  const [output, slider] = chanceSlider(
    place,
    fault.name,
    percentOf(fault.parameters.probability),
    (probability) => ask('PATCH', path, { probability }),
  );
  return make('div', { class: 'control' }, name, output, end, slider, ...about);
}

/** The slider shown while no fault drops messages. Moving it adds a `drop` fault. @param {Run} run */
function lossRow(run) {
  const name = freeName(run, 'loss');
  let isAdded = false;
  /** @param {string} probability */
  const add = async (probability) => {
    if (isAdded) return ask('PATCH', `/faults/${encodeURIComponent(name)}`, { probability });
    isAdded = await ask('POST', '/faults', { name, kind: 'drop', probability });
    return isAdded;
  };
  return make(
    'div',
    { class: 'control' },
    make('span', {}, 'Message loss'),
    ...chanceSlider(run.faults.length, name, 0, add),
  );
}

/**
 * Sends a slider's value once it has stopped changing. If the cluster rejects the value, resets the slider.
 * @param {string} name @param {string} probability @param {(probability: string) => Promise<boolean>} set
 */
async function sendAtRest(name, probability, set) {
  const isSending = wanted.has(name);
  wanted.set(name, probability);
  if (isSending) return;
  for (let sent = ''; wanted.has(name) && sent !== wanted.get(name);) {
    const value = wanted.get(name) ?? probability;
    await new Promise((done) => setTimeout(done, AT_REST));
    if (value !== wanted.get(name)) continue;
    if (!(await set(value))) inHand = '';
    sent = value;
  }
  wanted.delete(name);
  if (!inHand) showControls();
}

/** @param {number} place of the fault @param {string} name @param {number} percent @param {(probability: string) => Promise<boolean>} set */
function chanceSlider(place, name, percent, set) {
  const output = make('output', {}, `${percent}%`);
  const slider = make('input', {
    id: `chance-${place}`,
    type: 'range',
    min: 0,
    max: 100,
    value: percent,
    'aria-label': `Probability of ${name}, in percent`,
    oninput: (event) => (output.textContent = `${event.target.value}%`),
    onchange: (event) => sendAtRest(name, `${event.target.value}%`, set),
  });
  return [output, slider];
}

/** Converts "30%" or "0.3" to 30. @param {string} share */
const percentOf = (share) => Number((parseFloat(share) * (share.endsWith('%') ? 1 : 100)).toFixed(1));

/** @param {string} id @param {string} text @param {() => void} act @param {string} [label] */
const button = (id, text, act, label = text) =>
  make('button', { id, class: 'button', 'aria-label': label, onclick: act }, text);

/** @param {Run} run */
function cutRow(run) {
  const rule = { name: freeName(run, 'split'), kind: 'partition', between: halves(run.nodes) };
  const cut = () => ask('POST', '/faults', rule);
  const note = make('small', {}, 'The initiator stays connected to both sides.');
  return make(
    'div',
    { class: 'control' },
    make('span', {}, 'No partition'),
    button('cut', 'Cut in two', cut),
    note,
  );
}

const nodeField = () => /** @type {HTMLInputElement} */ (byId('node'));

/**
 * Updates the selected node's buttons, but only on a change, since replacing a button loses a click on it.
 * @param {Run} run
 */
function showNode(run) {
  const node = stage.chosen;
  const state = nodesOff(run, END).get(node);
  if (ofNode === `${node} ${state}`) return;
  ofNode = `${node} ${state}`;
  if (document.activeElement !== nodeField()) nodeField().value = node < 0 ? '' : String(node);
  byId('state').textContent = state ? `is ${state}` : '';
  /** @param {string} verb */
  const act = (verb) => () => ask('POST', `/nodes/${node}/${verb}`);
  const verbs = state === 'down' ? ['restart'] : state === 'paused' ? ['resume'] : ['kill', 'pause'];
  const buttons =
    node < 0
      ? [make('span', { class: 'note' }, 'click one to stop it')]
      : verbs.map((verb) => button(verb, capital(verb), act(verb), `${capital(verb)} node ${node}`));
  refill(byId('verbs'), ...buttons);
}

/** @param {string} typed */
function chooseTyped(typed) {
  const node = Number(typed);
  chooseNode(typed !== '' && Number.isInteger(node) && node >= 0 && node < stage.run.nodes ? node : -1);
}

/** Sets up the permanent controls, which do not depend on the current faults. */
export async function listenToControls() {
  if (!stage.run.live || !stage.run.controls) return;
  byId('publish').onclick = () => ask('POST', '/publish');
  nodeField().max = String(stage.run.nodes - 1);
  nodeField().oninput = () => chooseTyped(nodeField().value);
  byId('save').onclick = async (event) => {
    event.preventDefault(); // Try the request first, since browsers do not say why a download failed.
    if (await ask('GET', '/scenario')) make('a', { href: '/scenario', download: 'scenario.toml' }).click();
  };
  /** @type {Kind[]} */
  const kinds = await (await fetch('/kinds')).json();
  const select = /** @type {HTMLSelectElement} */ (byId('kind'));
  select.append(...kinds.map(({ name, summary }) => make('option', { value: name, title: summary }, name)));
  select.onchange = () => {
    const kind = kinds.find(({ name }) => name === select.value);
    if (kind) showForm(kind);
  };
}
