// The connection to a live cluster: receives its server-sent events, and sends it control requests.

import { byId } from './dom.js';
import { leastWanted, lifeOfKey } from './keys.js';
import { addVersion, END, lifeOf, nodesOff, outagesOf, runOf } from './recording.js';
import { headline, latencySentence } from './sentences.js';
import { changed, showLife, stage } from './stage.js';

const MOST_LIVES = 200; // The number of versions to keep.
let heard = 0; // The `performance.now()` of the last status event.

const recording = async () => (await fetch('/recording')).json();

/** @returns {Promise<Run>} */
export async function connect() {
  const run = runOf(await recording(), true);
  heard = performance.now();
  const events = new EventSource('/events');
  events.addEventListener('version', (event) => {
    take(run, JSON.parse(event.data));
    renew();
  });
  events.addEventListener('nodes', (event) => noteNodes(run, JSON.parse(event.data)));
  events.addEventListener('status', (event) => update(run, JSON.parse(event.data)));
  events.onopen = () => {
    byId('link').textContent = 'Connected';
    catchUp(run);
  };
  events.onerror = () => (byId('link').textContent = 'No connection');
  return run;
}

/** Fetches the versions and node events that were missed while disconnected. @param {Run} run */
async function catchUp(run) {
  const before = run.duration_us; // Read it now, since a newer status may arrive during the fetch.
  const now = await recording().catch(() => null);
  if (!now) return; // The connection was lost again.
  if (now.duration_us < before) return location.reload(); // A new run has taken over this address.
  noteNodes(run, now.node_events);
  for (const version of now.versions) take(run, version);
  renew();
}

/** The current time of the run in ms, extrapolated from the last status by at most one second. */
export function liveNow() {
  return stage.run.duration_us / 1000 + Math.min(1000, performance.now() - heard);
}

/**
 * Adds or replaces a version. A version is sent again when it reaches more nodes, or after a reconnect.
 * @param {Run} run
 * @param {Version} version
 */
function take(run, version) {
  const known = run.lives.findIndex((life) => life.id === version.version);
  const look = known < 0 ? undefined : run.lives.splice(known, 1)[0].look;
  Object.assign(addVersion(run, version), { look });
  while (run.lives.length > MOST_LIVES) run.lives.splice(leastWanted(run), 1);
  run.longest = Math.max(...run.lives.map(({ span }) => span));
}

/** Refreshes the displayed version or key after new data has arrived. */
function renew() {
  const { life, run, moment, playing } = stage;
  const same = run.lives.find(({ id }) => id === life?.id);
  if (!life?.history) return same && same !== life ? showLife(same, moment) : changed();
  const next = lifeOfKey(run, life.history.key);
  showLife(playing ? next : { ...next, published: life.published }, moment);
}

/** @param {Run} run @param {Status} status */
function update(run, status) {
  const before = stateOf(run);
  run.duration_us = status.now_us;
  run.faults = status.faults;
  run.backlog = status.backlog;
  run.commit_latency_us = status.commit_latency_us;
  run.open = status.open ? lifeOf(run, status.open) : undefined;
  // A huge cluster records no node events, so take the outages from the status.
  if (run.weight > 1)
    run.outages = status.down.map((node) => ({ node, from: 0, to: Infinity, state: 'down' }));
  heard = performance.now();
  if (stateOf(run) !== before) renew();
}

/** A fingerprint of the state that the page's texts depend on. @param {Run} run */
const stateOf = (run) =>
  JSON.stringify([
    [...nodesOff(run, END)],
    run.faults.map((fault) => [fault.name, fault.parameters, fault.windows, fault.in_force, fault.victims]),
    headline(run),
    latencySentence(run),
  ]);

/** @param {Run} run @param {Recording['node_events']} events */
function noteNodes(run, events) {
  run.node_events = events;
  run.outages = outagesOf(events);
  renew();
}

/**
 * Sends a control request to the cluster, and returns whether it succeeded. Displays the error if not.
 * @param {string} method
 * @param {string} path
 * @param {object} [body]
 */
export async function ask(method, path, body) {
  const token = new URLSearchParams(location.hash.slice(1)).get('token') ?? '';
  const headers = { Authorization: `Bearer ${token}` };
  const refusal = byId('refusal');
  try {
    const response = await fetch(path, { method, headers, body: body && JSON.stringify(body) });
    refusal.textContent = response.ok ? '' : reasonOf(await response.json());
    return response.ok;
  } catch {
    refusal.textContent = 'The cluster does not answer.';
    return false;
  }
}

/** @param {{ errors: { what: string, allowed?: string }[] }} answer */
function reasonOf({ errors }) {
  return errors.map(({ what, allowed }) => (allowed ? `${what}; allowed: ${allowed}` : what)).join('. ');
}
