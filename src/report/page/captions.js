// The panel next to the message diagram: the timeline of a finding, and the details of the selected entry.

import { lookOf, markElement } from './canvas.js';
import { chooseEntry, desk } from './desk.js';
import { byId, make, refill } from './dom.js';
import { digits, gist, instant, shortened } from './text.js';
import { bodyOf, isLost } from './traffic.js';
import { faultName } from './words.js';

const MOST_SHOWN = 20_000; // The maximum number of bytes shown of a message body.

export function showCaptions() {
  const { chosen, plot } = desk;
  const steps = [...(plot?.steps.keys() ?? [])].sort((a, b) => a.at - b.at || placeOf(a) - placeOf(b));
  refill(
    byId('steps'),
    ...(steps.length ? [make('h3', {}, 'Timeline'), make('ol', {}, ...steps.map(stepItem))] : []),
  );
  const hint = make('p', { class: 'note' }, 'Select an arrow to see its body.');
  refill(byId('detail'), ...(chosen ? detailOf(chosen) : [hint]));
  refill(byId('marks'), ...marksOf(desk));
}

/** The sort key for entries with the same time. @param {Entry} entry */
const placeOf = ({ kind, number, is_effect }) => (is_effect ? 2 ** 41 : kind === 'line' ? 2 ** 40 : number);

/** A name such as "#7 gossip, n0 → n1". @param {Entry} entry */
function nameOf({ kind, number, type, from, to, body, copy }) {
  const { names } = desk.journal;
  if (kind === 'message')
    return `#${number} ${copy ? 'copy of ' : ''}${shortened(type, 40)}, ${names[from]} → ${names[to]}`;
  return kind === 'line' ? `${names[from]} logs ${shortened(gist(body), 60)}` : body;
}

/** @param {Entry} entry @param {number} place */
function stepItem(entry, place) {
  const why = desk.plot?.steps.get(entry) ?? '';
  const look = entry.fault >= 0 ? `fault-${entry.fault % 6}` : false;
  const said = make(
    'span',
    {},
    make(entry.kind === 'line' ? 'span' : 'b', { class: look }, nameOf(entry)),
    entry === desk.chosen ? '' : why,
  );
  const properties = {
    id: `step-${place}`,
    'aria-current': entry === desk.chosen && 'step',
    onclick: () => chooseEntry(entry),
  };
  return make('li', {}, make('button', properties, make('time', {}, instant(entry.at)), said));
}

/**
 * A sentence on whether a message was delivered, dropped or failed.
 * @param {Entry} message @returns {(Node | string)[]}
 */
function fateOf({ at, ended, end, fault, copy }) {
  const { run } = desk.journal;
  const sent = `${copy ? 'A copy, sent' : 'Sent'} at ${instant(at)}, `;
  if (end === 'under way') return [sent, 'still in flight at the end.'];
  if (fault >= 0)
    return [
      sent,
      end === 'dropped' ? 'dropped by ' : 'corrupted by ',
      faultName(run, run.faults[fault]),
      '.',
    ];
  if (end !== 'delivered') return [sent, 'failed: no node received it.'];
  return [sent, ended > at ? `delivered at ${instant(ended)}.` : 'delivered at once.'];
}

/** @param {Entry} entry */
function detailOf(entry) {
  const { plot, journal } = desk;
  const why = plot?.steps.get(entry);
  const title = entry.kind === 'line' ? `The log of ${journal.names[entry.from]}` : nameOf(entry);
  const head = [
    make('button', { id: 'close', 'aria-label': 'Close', onclick: () => chooseEntry(null) }, '×'),
    make('p', { class: 'note' }, entry === plot?.suspect ? 'Look here first' : `At ${instant(entry.at)}`),
    make('h2', {}, title),
    ...(why ? [make('p', {}, why)] : []),
  ];
  const body = entry.body.slice(0, MOST_SHOWN);
  const text =
    body && entry.kind !== 'note' ? [make('pre', { tabindex: 0 }, bodyOf({ ...entry, body }))] : [];
  if (entry.kind !== 'message') return [...head, ...text];
  const cut =
    body.length < entry.size ? `Some of the ${digits(entry.size)} bytes are cut off or masked. ` : '';
  const stop = [make('code', {}, `--stop-at ${entry.number}`), ' stops the run here for a debugger.'];
  return [
    ...head,
    make('p', { class: 'soft' }, ...fateOf(entry)),
    ...text,
    make('p', { class: 'note' }, cut, ...stop),
  ];
}

/** The legend of the diagram. @param {Desk} shown */
function marksOf({ journal: { run, sent, logged, whole }, life }) {
  const faults = [...new Set(sent.filter(isLost).map(({ fault }) => fault))].sort((a, b) => a - b);
  return [
    `${digits(sent.length)} messages${whole ? '' : ', the first of the run'}`,
    ...(life ? [[make('i', { class: 'holds' }), `seen to have version ${life.id}`]] : []),
    ...faults.map((fault) => [
      markElement(lookOf(run, fault)),
      fault < 0 ? 'failed' : `dropped by ${run.faults[fault].name}`,
    ]),
    ...(sent.some(({ copy }) => copy) ? [[make('i', { class: 'copies' }), 'copy']] : []),
    ...(logged.length ? [[make('i', { class: 'logs' }), 'log line']] : []),
  ].map((parts) => make('span', {}, ...[parts].flat()));
}
