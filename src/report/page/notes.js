// The collapsible list of a run's failures, warnings and coverage gaps. Its summary shows the worst one.

import { byId, make, refill } from './dom.js';

/** @param {Run} run */
export function showNotes({ notes = [] }) {
  const details = byId('notes');
  if (!notes.length || !details.hidden) return;
  details.hidden = false;
  const lines = notes.map(([mark, text]) => `${mark} ${text}`);
  refill(
    details,
    make('summary', {}, `Failures, warnings and gaps (${lines.length}): ${lines[0]}`),
    make('ul', {}, ...lines.map((line) => make('li', {}, line))),
  );
}
