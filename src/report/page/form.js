// The form that adds a fault: a field for each parameter of its kind.

import { byId, make, refill } from './dom.js';
import { ask } from './live.js';
import { stage } from './stage.js';

/**
 * The first values of the required fields, ready to be tried.
 * @type {Record<string, (nodes: number) => string>}
 */
const SUGGESTED = {
  probability: () => '30%',
  delay: () => '100ms',
  rate: () => '1/s',
  factor: () => '2',
  burst_length: () => '5',
  behind: () => '1',
  nodes: () => '{"count": 1}',
  between: (nodes) => JSON.stringify(halves(nodes)),
};

/**
 * These kinds need some of their optional fields.
 * @type {Record<string, string[]>}
 */
const ONE_WAY = {
  burst: ['probability', 'burst_length'],
  reorder: ['behind'],
  skew: ['factor'],
  throttle: ['rate'],
};

/** The two sides of a cut, as scenarios write them. @param {number} nodes */
export const halves = (nodes) => [`0..${(nodes >> 1) - 1}`, `${nodes >> 1}..${nodes - 1}`];

/** "split", or "split 2" if there was one. @param {Run} run @param {string} wanted */
export function freeName({ faults }, wanted) {
  const taken = new Set(faults.map((fault) => fault.name));
  let name = wanted;
  for (let i = 2; taken.has(name); ++i) name = `${wanted} ${i}`;
  return name;
}

/** @param {Kind} kind */
export function showForm(kind) {
  const { run } = stage;
  const form = make(
    'form',
    { 'aria-label': `Add ${kind.name}`, onsubmit: (event) => submit(event, kind) },
    make('p', { class: 'note' }, `${kind.name}: ${kind.summary}`),
    make(
      'label',
      {},
      'name',
      make('input', { name: 'name', value: freeName(run, kind.name), required: true }),
    ),
    ...kind.parameters.map((parameter) => fieldOf(parameter, kind, run.nodes)),
    make(
      'span',
      { class: 'buttons' },
      make('button', { class: 'solid button' }, 'Add'),
      make('button', { type: 'button', class: 'button', onclick: closeForm }, 'Cancel'),
    ),
  );
  refill(byId('form'), form);
}

/** @param {Parameter} parameter @param {Kind} kind @param {number} nodes */
function fieldOf({ name, type, default: usual, summary, choices }, kind, nodes) {
  const hint = { name, title: `${summary}: ${type}` };
  if (choices?.length) {
    const options = choices.map((choice) => make('option', { selected: choice === usual }, choice));
    return make('label', {}, name, make('select', hint, ...options));
  }
  const isNeeded = usual === undefined || usual === null || ONE_WAY[kind.name]?.includes(name);
  const value = isNeeded ? (SUGGESTED[name]?.(nodes) ?? '') : '';
  return make('label', {}, name, make('input', { ...hint, value, placeholder: usual ?? '' }));
}

function closeForm() {
  refill(byId('form'));
  refill(byId('refusal'));
  Object.assign(byId('kind'), { value: '' }).focus();
}

/** @param {SubmitEvent} event @param {Kind} kind */
async function submit(event, kind) {
  event.preventDefault();
  const fields = new FormData(/** @type {HTMLFormElement} */ (event.target));
  const given = [...fields]
    .filter(([, value]) => value !== '')
    .map(([name, value]) => [name, name === 'name' ? value : valueOf(String(value))]);
  if (await ask('POST', '/faults', { kind: kind.name, ...Object.fromEntries(given) })) closeForm();
}

/** Reads numbers and lists as JSON. All else is text: 30%, 100ms, 0..9. @param {string} written */
function valueOf(written) {
  try {
    return JSON.parse(written);
  } catch {
    return written;
  }
}
