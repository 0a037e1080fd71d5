// Follows a live cluster: shows a recent version spreading at its real speed.

import { lifeOf } from './recording.js';
import { showLife, stage } from './stage.js';

const BEHIND = 300; // The display delay in ms, which gives status events time to arrive.
const RESTS = 800; // How long a version stays displayed after its last event, in ms.
const STAYS = 1900; // The minimum time for which a version is displayed, in ms.

let since = -Infinity; // When the current version was first displayed.

/** An empty placeholder to display until the first version arrives. @param {Run} run */
function noVersion(run) {
  const learned = Array(Math.round(run.nodes / run.weight)).fill(-1);
  const times = { published_us: 0, committed_us: null };
  const counts = { version: 0, required: 0, holding: 0, sent: 0 };
  const none = { flight: [], from: '', again: [], unshown: [], fates: [], late: [] };
  return lifeOf(run, { ...times, ...counts, ...none, learned, end: 'open', losses: [[], '', '', []] });
}

/** Switches to the newest version, or advances the displayed one. @param {number} now ms of the run */
export function keepUp(now) {
  const { run, life } = stage;
  const known = [
    ...run.lives,
    ...(run.open && !run.lives.some(({ id }) => id === run.open?.id) ? [run.open] : []),
  ];
  const newest = known.reduce((a, b) => (b.published >= a.published ? b : a), known[0]);
  const same = known.find(({ id }) => id === life?.id);
  const isOver = same && same.end !== 'open' && now - BEHIND > same.published + same.span + RESTS;
  const stays = same && (now - since < STAYS || (!isOver && (same === run.open || same.end !== 'open')));
  const next = (stays ? same : newest) ?? life ?? noVersion(run);
  if (next.id !== life?.id) since = now;
  if (next !== life) showLife(next, 0);
  stage.moment = Math.max(0, Math.min(stage.window, now - BEHIND - next.published));
}
