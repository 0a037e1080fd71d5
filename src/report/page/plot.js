// Builds the timeline of a finding (a `Plot`): the few relevant messages, each with a caption, and the
// "suspect" to look at first. The heuristics know no protocol. They use only the finding's node, version and
// time, and who sent what to whom.

import { entryOf, isClient, isLost } from './traffic.js';
import { counted, instant } from './text.js';

const MOST_EDGES = 4; // The maximum number of fault starts and ends in a timeline.
const MOST_CONNECTIONS = 8; // The maximum number of connection events in a timeline.

/** The finding to show when the page opens. @param {Journal} journal */
export function gravest({ findings, run }) {
  const failed = run.expectations.filter(({ verdict }) => verdict === 'fail');
  return (
    findings.find((finding) => finding.is_mistake) ??
    findings.find(({ figure }) => figure && failed.some(({ that }) => that.startsWith(figure)))
  );
}

/** @param {Journal} journal @param {Finding} finding @returns {Plot} */
export function plotOf(journal, finding) {
  /** @type {Plot} */
  const plot = { steps: new Map(), suspect: null };
  const life = journal.run.lives.find(({ id }) => id === finding.version);
  if (life && finding.node >= 0 && !(finding.is_mistake && ['moment', 'usage'].includes(finding.story)))
    plotLack(journal, plot, finding, life);
  else if ((finding.shows_us ?? 0) > (finding.at_us ?? 0) && journal.edges.length)
    plotLasting(journal, plot, finding);
  else plotMoment(journal, plot, finding);
  const time = plot.suspect?.at ?? finding.at_us ?? 0;
  const near = journal.edges.toSorted((a, b) => Math.abs(a.at - time) - Math.abs(b.at - time));
  for (const edge of near.slice(0, MOST_EDGES)) tell(plot, edge, '');
  return plot;
}

/**
 * Adds `entry` to the timeline with the caption `why`, unless it already has a caption.
 * @param {Plot} plot @param {Entry | undefined} entry @param {string} why
 */
function tell({ steps }, entry, why) {
  if (entry && !steps.get(entry)) steps.set(entry, why);
}

/** @param {Plot} plot @param {Entry} entry @param {string} why */
function suspect(plot, entry, why) {
  plot.suspect = entry;
  plot.steps.set(entry, why);
}

/** @param {Entry[]} messages */
const arrivals = (messages) =>
  messages.filter(({ end }) => end === 'delivered').sort((a, b) => a.ended - b.ended);
/** @param {Entry} a @param {Entry} b */
const areAlike = (a, b) => a.from === b.from && a.to === b.to && a.type === b.type;
/** The messages that neither come from nor go to a client. @param {Journal} journal */
const innerOf = ({ sent, names }) => {
  const outside = names.map(isClient);
  return sent.filter(({ from, to }) => !outside[from] && !outside[to]);
};

/**
 * The timeline for a version whose copies were all destroyed by kills. The suspect is the last of those
 * kills, since no later message can matter.
 * @param {Journal} journal @param {Plot} plot @param {number} version @param {[number, number][]} ends
 */
function plotLastCopy({ edges }, plot, version, ends) {
  const [node, at] = ends.reduce((one, other) => (other[1] > one[1] ? other : one));
  const down =
    edges.find((edge) => edge.at === at && edge.from === node) ??
    entryOf({ at, from: node, to: node, body: `n${node} goes down` });
  suspect(plot, down, `n${node} has version ${version}. After this, no node shows it.`);
}

/**
 * The timeline for a node that is missing a version.
 * @param {Journal} journal @param {Plot} plot @param {Finding} finding @param {Life} life
 */
function plotLack(journal, plot, { node, version, ends_us = [] }, life) {
  const write = writeOf(journal, life);
  tell(plot, write, write.kind === 'note' ? '' : `A client writes version ${version}.`);
  if (ends_us.length) return plotLastCopy(journal, plot, version, ends_us);
  const inner = innerOf(journal);
  const since = inner.filter(({ ended }) => ended >= write.at);
  const carriers = since.filter(({ at, versions }) => at >= write.at && versions.includes(version));
  const tries = carriers.filter(({ to }) => to === node);
  const [came] = arrivals(tries);
  if (came) plotInVain(plot, since, tries, came);
  else if (tries.length) plotAllLost(plot, since, tries, `with version ${version} to n${node}`);
  else if (carriers.length || (!journal.servers && inner.some(({ versions }) => versions.length)))
    plotNeverSent(plot, inner, { write, carriers, node, version });
  else plotUnreadable(plot, since, write, node);
  if (journal.servers) return;
  const answer = journal.sent.findLast(({ from, to }) => from === node && isClient(journal.names[to]));
  if (answer && answer.at >= write.at) tell(plot, answer, `The last answer of n${node} to a client.`);
}

/**
 * The client request that wrote a version. For servers, a synthetic note stands in for it.
 * @param {Journal} journal @param {Life} life
 */
function writeOf({ sent, names, servers }, life) {
  const at = Math.round(life.published * 1000);
  /** @param {Entry} message */
  const writes = (message) => message.at >= at && isClient(names[message.from]) && message.type !== 'read';
  const writer = life.reached ? life.order[0] : -1;
  const note = entryOf({ at, from: writer, to: writer, body: `version ${life.id} is written` });
  return (servers ? undefined : sent.find(writes)) ?? note;
}

/**
 * The timeline if a message with the version did arrive. Either a follow-up message was lost and never
 * retried, or the node ignored the version.
 * @param {Plot} plot @param {Entry[]} since @param {Entry[]} tries @param {Entry} came
 */
function plotInVain(plot, since, tries, came) {
  const pair = [came.from, came.to];
  const talk = since.filter(
    ({ from, to, at }) => pair.includes(from) && pair.includes(to) && at >= came.ended,
  );
  const about = talk.filter(({ versions }) => versions.some((version) => came.versions.includes(version)));
  const lasts = new Map(about.map((message) => [`${message.from} ${message.type}`, message]));
  const got = arrivals(about);
  const broken = [...lasts.values()]
    .filter(isLost)
    .find((last) => ![came, ...got].some((other) => areAlike(other, last)));
  if (broken) suspect(plot, broken, `It is lost, and no later “${broken.type}” makes up for it.`);
  else suspect(plot, came, `It brings the version to n${came.to}, but no read shows the version there.`);
  tell(plot, came, `It carries the version to n${came.to}.`);
  if (tries[0] !== came) tell(plot, tries[0], `The first message with the version to n${came.to}.`);
  const earlier = arrivals(since).filter((other) => areAlike(other, came) && other.ended < came.ended);
  const overtaker = earlier.findLast(({ number }) => number > tries[0].number);
  tell(plot, overtaker, `It left after #${tries[0].number}, and arrives before #${came.number}.`);
  for (const answer of talk.filter(({ from, at }) => from === came.to && at === came.ended).slice(0, 3))
    tell(plot, answer, `n${came.to} answers #${came.number}.`);
}

/** @param {Plot} plot @param {Entry[]} since @param {Entry[]} lost @param {string} which */
function plotAllLost(plot, since, lost, which) {
  const last = lost[lost.length - 1];
  const all = lost.length > 1 ? `The last of ${counted(lost.length, 'message')}` : 'The only message';
  suspect(plot, last, `${all} ${which}. ${lost.length > 1 ? 'None arrives' : 'It does not arrive'}.`);
  tell(plot, lost[0], `The first message ${which}.`);
  const heard = arrivals(since).find(
    ({ from, to, ended }) => from === last.to && to === last.from && ended >= last.at,
  );
  tell(plot, heard, `n${last.from} hears from n${last.to}, and does not try again.`);
}

/**
 * The timeline if no message to the node carried the version. A possible cause is a message from that node
 * that was in flight during the write.
 * @param {Plot} plot @param {Entry[]} inner
 * @param {{ write: Entry, carriers: Entry[], node: number, version: number }} known
 */
function plotNeverSent(plot, inner, { write, carriers, node, version }) {
  const never = `No message to n${node} seems to carry version ${version}.`;
  const heard = arrivals(inner.filter(({ from, to }) => from === node && to === write.to));
  const crossing = heard.find(({ at, ended }) => at <= write.at && ended >= write.at);
  if (crossing) {
    suspect(plot, crossing, `It left before the write, and reaches n${write.to} after it. ${never}`);
    const cause = inner.findLast(({ to, ended }) => to === node && ended === crossing.at);
    tell(plot, cause, `n${node} answers it with #${crossing.number}.`);
  } else suspect(plot, write, `A client writes the version. ${never}`);
  for (const other of carriers.slice(0, 2))
    tell(plot, other, `It carries version ${version}, but to n${other.to}.`);
}

/**
 * The timeline if it is unknown which messages carry the version. It shows when messages to the node were
 * lost.
 * @param {Plot} plot @param {Entry[]} since @param {Entry} write @param {number} node
 */
function plotUnreadable(plot, since, write, node) {
  const lost = since.filter((message) => message.to === node && isLost(message));
  if (!lost.length) return suspect(plot, write, `No message to n${node} is lost after this.`);
  suspect(
    plot,
    lost[0],
    `After the write, ${counted(lost.length, 'message')} to n${node} got lost. This is the first.`,
  );
  const last = lost[lost.length - 1];
  tell(plot, last, `The last message to n${node} that is lost.`);
  const next = arrivals(since).find(({ from, to, at }) => from === last.from && to === node && at > last.at);
  tell(plot, next, `n${node} hears from n${last.from} again.`);
}

/**
 * The timeline for an error that lasted until the recovery period ended. The cause lies at the time of the
 * faults, long before the finding, so the timeline starts there.
 * @param {Journal} journal @param {Plot} plot @param {Finding} finding
 */
function plotLasting(journal, plot, { node, shows_us = 0 }) {
  const first = journal.edges.reduce((one, other) => (other.at < one.at ? other : one));
  /** @param {Entry} message */
  const isNear = ({ at, from, to }) =>
    at >= first.at && at <= shows_us && (node < 0 || from === node || to === node);
  const events = (journal.connections ?? [])
    .filter(([number]) => isNear(journal.sent[number - 1]))
    .slice(0, MOST_CONNECTIONS);
  /** @param {[number, string, string]} event @returns {[Entry, string]} */
  const said = ([number, , words]) => [
    journal.sent[number - 1],
    `${journal.names[journal.sent[number - 1].from]} ${words}.`,
  ];
  for (const event of events) tell(plot, ...said(event));
  const end = events.find(
    ([number, verb]) =>
      verb !== 'opens' && !journal.edges.some(({ at }) => at === journal.sent[number - 1].at),
  );
  const lost = journal.sent.filter((message) => isNear(message) && isLost(message));
  if (lost.length) tell(plot, lost[0], 'The first lost message.');
  if (end) suspect(plot, ...said(end));
  else if (lost.length)
    suspect(plot, lost[lost.length - 1], 'The last lost message. Nothing repairs the cluster after it.');
  else suspect(plot, first, 'The first step.');
  tellMoment(journal, plot, { at: shows_us, node, isOwnFault: false });
}

/**
 * The default timeline: what the node received, lost and logged just before the finding.
 * @param {Journal} journal @param {Plot} plot @param {Finding} finding
 */
function plotMoment(journal, plot, { node, at_us, story, is_mistake, quoted }) {
  const isOwnFault = is_mistake && story === 'moment';
  const at = at_us ?? journal.run.duration_us;
  const own = journal.sent.filter(
    (message) => message.at <= at && (message.from === node || message.to === node),
  );
  const got = arrivals(own.filter(({ to, ended }) => to === node && ended <= at)).at(-1);
  const lost = own.filter(isLost).slice(-3);
  const when = at_us === null ? 'the run ends' : instant(at);
  const why = `The last message that n${node} gets until ${when}.`;
  const named = own.findLast(
    ({ from, to, ended }) => to === node && from === quoted?.[0] && ended === quoted[1],
  );
  if (named) suspect(plot, named, 'The finding quotes it.');
  else if (!isOwnFault && lost.length)
    suspect(plot, lost[lost.length - 1], `The last lost message of n${node} until ${when}.`);
  else if (got) suspect(plot, got, why);
  tell(plot, got, why);
  for (const message of lost) tell(plot, message, 'It is lost.');
  const lines = journal.logged.filter((line) => line.from === node && line.at <= at);
  for (const line of lines.slice(isOwnFault ? -6 : -2)) tell(plot, line, '');
  if (at_us !== null) tellMoment(journal, plot, { at, node, isOwnFault });
}

/**
 * Adds a note at the time of the finding. For a crash, reuses the note on the node going down.
 * @param {Journal} journal
 * @param {Plot} plot
 * @param {{ at: number, node: number, isOwnFault: boolean }} moment
 */
function tellMoment({ edges }, plot, { at, node, isOwnFault }) {
  const down = isOwnFault ? edges.find((edge) => edge.at === at && edge.from === node) : undefined;
  const note = down ?? entryOf({ at, from: node, to: node, body: 'the finding shows' });
  note.is_effect = true;
  tell(plot, note, '');
}
