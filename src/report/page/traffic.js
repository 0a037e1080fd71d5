// Decodes a recording's `traffic` into a `Journal`, which holds the entries of the message diagram: messages,
// log lines and notes. Times are in µs since the start of the run.

import { lookOf } from './canvas.js';
import { counted, shortened } from './text.js';

const ENDS = /** @type {const} */ (['under way', 'delivered', 'dropped', 'failed']);
const MOST_BRIEF = 200; // The number of characters of a body that its label is made from.

/** @param {Run} run @param {Traffic} traffic @returns {Journal} */
export function journalOf(run, traffic) {
  const parties = traffic.names.slice(run.nodes);
  const services = parties.filter((name) => !isClient(name));
  const clients = parties.some(isClient) ? ['clients'] : [];
  const lanes = [...clients, ...traffic.names.slice(0, run.nodes), ...services];
  const bands = bandsOf(run, traffic);
  return {
    ...traffic,
    run,
    lanes,
    laneOf: traffic.names.map((name) => (isClient(name) ? 0 : lanes.indexOf(name))),
    sent: messagesOf(traffic),
    logged: traffic.lines.map(([at, node, body]) =>
      entryOf({ kind: 'line', at, from: node, to: node, body }),
    ),
    bands,
    edges: notesOf(run, traffic, bands),
  };
}

/**
 * Whether a sender or receiver is a client. All clients share one lifeline. In a run of servers, the clients
 * are the commands that write and read.
 * @param {string} name
 */
export const isClient = (name) => name === 'program' || /^c\d+$/.test(name);

/** @param {Partial<Entry> & { at: number }} given @returns {Entry} */
export function entryOf(given) {
  return {
    kind: given.kind ?? 'note',
    number: given.number ?? 0,
    at: given.at,
    ended: given.ended ?? given.at,
    from: given.from ?? -1,
    to: given.to ?? -1,
    type: given.type ?? '',
    end: given.end ?? 'delivered',
    fault: given.fault ?? -1,
    copy: given.copy ?? false,
    size: given.size ?? 0,
    body: given.body ?? '',
    versions: given.versions ?? [],
    is_effect: given.is_effect ?? false,
    strong: false,
    y: 0.5,
    yEnd: 0.5,
    room: 0.5,
  };
}

/** Restores the control bytes that the recording encodes as U+0100 to U+011F. @param {string} recorded */
function bytesIn(recorded) {
  return recorded.replace(/[\u0100-\u011f]/g, (letter) => String.fromCharCode(letter.charCodeAt(0) - 0x100));
}

/** @param {Traffic} traffic */
function messagesOf({ messages, types }) {
  let at = 0;
  return messages.map(([later, took, from, to, type, end, fault, copy, size, body, versions], i) => {
    at += later;
    const ended = took < 0 ? Infinity : at + took;
    const given = { number: i + 1, at, ended, from, to, fault, size, body: bytesIn(body), versions };
    return entryOf({ kind: 'message', type: types[type], end: ENDS[end], copy: copy > 0, ...given });
  });
}

/**
 * The intervals in which faults were active, and in which nodes were down, paused, slowed or skewed.
 * @param {Run} run @param {Traffic} traffic
 */
function bandsOf(run, { holds }) {
  /** @type {Band[]} */
  const bands = holds.map(([from, to, node, look]) => ({
    from,
    to,
    node,
    look,
    what: run.faults[look].kind,
  }));
  for (const { node, from, to } of run.outages)
    bands.push({
      from: Math.round(from * 1000),
      to: Math.round(to * 1000),
      node,
      look: lookOf(run, -1),
      what: 'down',
    });
  run.faults.forEach(({ on_nodes, windows, kind, sides }, look) => {
    if (on_nodes || holds.some((hold) => hold[3] === look)) return;
    for (const [i, [from, to]] of windows.entries())
      bands.push({ from, to: to ?? Infinity, node: -1, look, what: kind, sides: i ? undefined : sides });
  });
  return bands;
}

/** @type {Record<string, [string, string]>} */
const EDGE_WORDS = {
  down: ['goes down', 'starts again'],
  pause: ['is paused', 'goes on'],
  slow: ['becomes slow', 'is quick again'],
  stall: ['begins to stall', 'stalls no more'],
  skew: ['gets a wrong clock', 'gets the right clock'],
};

/** A node that takes at least this many µs to start gets a note when it is ready. */
const SLOW_START = 1_000_000;

/**
 * The notes on steps, on the ends of bands, and on slow starts. A step's note replaces the generic note that
 * its node went down or came up.
 * @param {Run} run @param {Traffic} traffic @param {Band[]} bands
 */
function notesOf(run, { changes, late, starts = [] }, bands) {
  const fault = lookOf(run, -1);
  const told = new Set([...changes, ...late.map((node) => [0, node])].map(([at, node]) => `${at} ${node}`));
  return [
    ...changes.map(([at, node, words]) =>
      entryOf({ at, from: node, to: node, fault, body: `n${node} ${words}` }),
    ),
    ...bands.flatMap((band) =>
      edgesOf(run, band).filter(({ at }) => band.what !== 'down' || !told.has(`${at} ${band.node}`)),
    ),
    ...starts
      .filter(([, from, to, isReady]) => isReady && to - from >= SLOW_START)
      .map(([node, , at]) => entryOf({ at, from: node, to: node, fault, body: `n${node} is ready` })),
  ];
}

/** The notes at both ends of a band. @param {Run} run @param {Band} band */
function edgesOf(run, { from, to, node, look, what, sides }) {
  const name = shortened(run.faults[look]?.name ?? '', 40);
  const apart = sides?.[0]?.every((side) => side.length) ? `: ${sides[0].map(someNodes).join(' | ')}` : '';
  const words =
    node < 0 ? [`${name} begins${apart}`, `${name} ends`] : EDGE_WORDS[what].map((did) => `n${node} ${did}`);
  return [from, to]
    .map((at, i) => entryOf({ at, from: node, to: node, fault: look, body: words[i] }))
    .filter(({ at }) => at < run.duration_us);
}

/** "n0 n3", or "twelve nodes". @param {number[]} nodes */
export const someNodes = (nodes) =>
  nodes.length > 6 ? counted(nodes.length, 'node') : nodes.map((node) => `n${node}`).join(' ');

/** @param {Entry} message */
export const isLost = ({ end }) => end === 'dropped' || end === 'failed';

/**
 * Decodes a body as UTF-8 text, or returns null if it is binary.
 * @param {string} body a character for each byte
 * @param {boolean} isCut A body that was cut may end within a character.
 */
function textIn(body, isCut) {
  const bytes = Uint8Array.from(body, (letter) => letter.charCodeAt(0));
  if (bytes.some((byte) => byte < 32 && byte !== 9 && byte !== 10 && byte !== 13)) return null;
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes, { stream: isCut });
  } catch {
    return null;
  }
}

/**
 * A body as text or as a hex dump. JSON is not parsed, so that large numbers keep all digits.
 * @param {Entry} entry
 */
export function bodyOf({ kind, body, size }) {
  const text = kind === 'message' ? textIn(body, body.length < size) : body;
  if (text !== null) return text;
  const rows = body.match(/[^]{1,8}/g) ?? [];
  /** @param {string} row */
  const hex = (row) => [...row].map((byte) => byte.charCodeAt(0).toString(16).padStart(2, '0')).join(' ');
  return rows.map((row) => `${hex(row).padEnd(23)}  ${row.replace(/[^ -~]/g, '·')}`).join('\n');
}

/**
 * The summary of a body for its label: `data: [0], seq: 1`, or for servers its size.
 * @param {Journal} journal @param {Entry} message
 */
export function briefOf({ servers }, { body, size }) {
  if (servers) return size ? `${size} B` : '';
  return (textIn(body.slice(0, MOST_BRIEF), true) ?? '')
    .replace(/"(type|msg_id|in_reply_to)":("[^"]*"|\d+),?/g, '')
    .replace(/^\{|,?\}$/g, '')
    .replace(/"(\w+)":/g, '$1: ')
    .replace(/,(?=\w+: )/g, ', ');
}
