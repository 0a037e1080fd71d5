// The link to a running cluster: receives its events, and asks it for changes.

import { byId } from './dom.js';
import { leastWanted, lifeOfKey } from './keys.js';
import { stretchOf } from './lanes.js';
import { addVersion, END, lifeOf, nodesOff, runOf } from './recording.js';
import { headline, latencySentence } from './sentences.js';
import { changed, showLife, stage } from './stage.js';

const MOST_LIVES = 200; // older versions are forgotten
const token = new URLSearchParams(location.hash.slice(1)).get('token') ?? '';
let heard = 0; // when the last status came

const recording = async () => (await fetch('/recording')).json();

/** @returns {Promise<Run>} */
export async function connect() {
  const run = runOf(await recording(), true);
  heard = performance.now();
  const events = new EventSource('/events');
  events.addEventListener('version', (event) => take(run, JSON.parse(event.data)));
  events.addEventListener('status', (event) => update(run, JSON.parse(event.data)));
  events.onopen = () => {
    byId('link').textContent = 'Connected';
    catchUp(run);
  };
  events.onerror = () => (byId('link').textContent = 'No connection');
  return run;
}

/** Takes the versions that were told while nobody listened. @param {Run} run */
async function catchUp(run) {
  const before = run.duration_us; // a newer status may come while the recording is on its way
  const now = await recording().catch(() => null);
  if (!now) return; // the connection is lost again
  if (now.duration_us < before) return location.reload(); // another run answers at this address
  for (const version of now.versions) take(run, version);
}

/** The time of the run in ms. It goes on between two statuses, but not for long without one. */
export function liveNow() {
  return stage.run.duration_us / 1000 + Math.min(1000, performance.now() - heard);
}

/**
 * A version that writes keys is sent again when more nodes know it. Other versions come again after a broken
 * connection.
 * @param {Run} run
 * @param {Version} version
 */
function take(run, version) {
  const known = run.lives.findIndex((life) => life.id === version.version);
  if (known >= 0 && !version.write) return;
  const look = known < 0 ? undefined : run.lives.splice(known, 1)[0].look;
  Object.assign(addVersion(run, version), { look });
  if (run.lives.length > MOST_LIVES) run.lives.splice(leastWanted(run), 1);
  run.longest = Math.max(...run.lives.map(({ span }) => span));
  renew();
}

/** What nodes serve of the key on stage has changed. */
function renew() {
  const { life, run, moment, playing } = stage;
  if (!life?.history) return changed();
  const next = lifeOfKey(run, life.history.key);
  showLife(playing ? next : { ...next, published: life.published }, moment);
}

/** @param {Run} run @param {Status} status */
function update(run, status) {
  const before = stateOf(run);
  run.duration_us = status.now_us;
  run.faults = status.faults;
  run.messages = status.messages;
  run.commit_latency_us = status.commit_latency_us;
  run.open = status.open ? lifeOf(run, status.open) : undefined;
  noteNodes(run, status);
  noteWipes(run, status);
  heard = performance.now();
  if (stateOf(run) !== before) renew();
}

/** The state that the texts depend on. @param {Run} run */
const stateOf = (run) =>
  JSON.stringify([
    [...nodesOff(run, END)],
    run.faults.map((fault) => [fault.name, fault.parameters, fault.windows, fault.in_force]),
    headline(run),
    latencySentence(run),
    run.node_events.length,
  ]);

/**
 * A status says which nodes are off now. Forgets when they were off before all that is still shown.
 * @param {Run} run
 * @param {Status} status
 */
function noteNodes(run, { now_us, down, paused }) {
  /** @type {Map<number, Outage['state']>} */
  const now = new Map();
  for (const node of paused) now.set(node, 'paused');
  for (const node of down) now.set(node, 'down');
  const before = nodesOff(run, END);
  for (const outage of run.outages)
    if (outage.to === Infinity && now.get(outage.node) !== outage.state) outage.to = now_us / 1000;
  for (const [node, state] of now)
    if (before.get(node) !== state) run.outages.push({ node, state, from: now_us / 1000, to: Infinity });
  const oldest = run.lives.find((life) => !life.write)?.published ?? Infinity;
  const since = Math.min(oldest, now_us / 1000 - stretchOf(run));
  run.outages = run.outages.filter(({ to }) => to > since);
}

/**
 * Keeps earlier wipes while they are visible, since a status has only the last one of each node.
 * @param {Run} run
 * @param {Status} status
 */
function noteWipes(run, { wiped = [], now_us }) {
  const last = new Set(wiped.map(String));
  const since = now_us - stretchOf(run) * 1000;
  const earlier = run.node_events.filter(([at, node]) => at > since && !last.has(String([at, node])));
  run.node_events = earlier;
  for (const [at, node] of wiped) earlier.push([at, node, 'wiped']);
}

/**
 * Asks the cluster for a change, and shows why it refuses.
 * @param {string} method
 * @param {string} path
 * @param {object} [body]
 */
export async function ask(method, path, body) {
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
