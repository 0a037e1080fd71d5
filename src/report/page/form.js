// The form that adds a fault to a live cluster, with one field for each parameter of the fault's kind.

import { byId, make, refill } from './dom.js';
import { ask } from './live.js';
import { stage } from './stage.js';

/**
 * Initial values for required fields, so that the form can be submitted as it is.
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
 * These kinds accept alternative sets of parameters. The form fills in one valid set.
 * @type {Record<string, string[]>}
 */
const ONE_WAY = {
  burst: ['probability', 'burst_length'],
  reorder: ['behind'],
  skew: ['factor'],
  throttle: ['rate'],
};

/** The two halves of the cluster, as the node ranges of a partition. @param {number} nodes */
export const halves = (nodes) => [`0..${(nodes >> 1) - 1}`, `${nodes >> 1}..${nodes - 1}`];

/**
 * An unused fault name: `wanted`, or else `wanted` with a number, such as "split 2".
 * @param {Run} run @param {string} wanted
 */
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

/**
 * Parses numbers and lists as JSON. Anything else, such as 30%, 100ms or 0..9, stays a string.
 * @param {string} written
 */
function valueOf(written) {
  try {
    return JSON.parse(written);
  } catch {
    return written;
  }
}
