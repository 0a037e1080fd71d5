// Switches between the views of a run of programs: messages, members, versions and resource usage.

import { showMembership, membershipTime } from './membership.js';
import { showCaptions } from './captions.js';
import { chooseEntry, desk, follow, goToTime, redraw, showFinding } from './desk.js';
import { byId, make, refill } from './dom.js';
import { drag } from './hands.js';
import { gravest } from './plot.js';
import { headline, verdictSentence } from './sentences.js';
import { intervalsOf } from './view_intervals.js';
import { changed, stage } from './stage.js';
import { capital, counted } from './text.js';
import { listenToTools, showTools } from './tools.js';
import { journalOf } from './traffic.js';
import { showUsage } from './usage.js';
import { showVerdict } from './words.js';

const members = { intervals: /** @type {ViewInterval[][][]} */ ([]), time: 0 };
const usage = { node: 0 };

/** @param {Run} run @returns {ViewName[]} */
const viewsOf = ({ traffic, lives }) =>
  /** @type {const} */ (['messages', 'members', 'versions', 'usage']).filter(
    (view) =>
      ({ messages: true, members: traffic?.beliefs, versions: lives.length, usage: traffic?.usage.length })[
        view
      ],
  );

/** @param {Run} run @param {Traffic} traffic */
export function startViews(run, traffic) {
  desk.journal = journalOf(run, traffic);
  desk.onChange = () => {
    showCaptions();
    showTools();
    changed();
  };
  const finding = gravest(desk.journal);
  turnTo('messages');
  listenToTools();
  desk.finding = finding;
  showView(); // The heading must be set first, since it determines the diagram's height.
  showFinding(finding);
  if (traffic.beliefs) startMembers(run, traffic.beliefs, finding);
  if (traffic.beliefs && (finding ? finding.story === 'members' : !run.lives.length)) turnTo('members');
  const growth = traffic.findings.find(({ story }) => story === 'usage');
  if (growth && (!finding || finding.text === growth.text)) chooseUsageOf(Math.max(0, growth.node));
  openView();
  addEventListener('hashchange', openView);
}

/** Applies the URL fragment: #view=members opens a view, #m=7 a message, and #v=16 a version. */
function openView() {
  const place = new URLSearchParams(location.hash.slice(1));
  const message = desk.journal.sent[Number(place.get('m')) - 1];
  const wanted = message ? 'messages' : place.has('v') ? 'versions' : place.get('view');
  const view = viewsOf(stage.run).find((each) => each === wanted);
  if (view) turnTo(view);
  if (message) chooseEntry(message);
}

/** @param {Run} run @param {NonNullable<Traffic['beliefs']>} viewChanges @param {Finding} [finding] */
function startMembers(run, viewChanges, finding) {
  members.intervals = intervalsOf(run, viewChanges);
  members.time = finding?.shows_us ?? finding?.at_us ?? run.duration_us;
  /** @param {number} time */
  const moveTo = (time) => {
    members.time = Math.round(Math.max(0, Math.min(run.duration_us, time)));
    changed();
  };
  const turns = members.intervals
    .flat(2)
    .map(({ from }) => from)
    .sort((a, b) => a - b);
  drag(byId('membership'), (x) => moveTo(membershipTime(run, x)));
  byId('membership').onkeydown = ({ key }) => {
    if (key === 'ArrowRight') moveTo(turns.find((time) => time > members.time) ?? Infinity);
    if (key === 'ArrowLeft') moveTo(turns.findLast((time) => time < members.time) ?? 0);
  };
  byId('then').onclick = () => {
    turnTo('messages');
    follow();
    goToTime(members.time);
  };
}

/** @param {number} node */
function chooseUsageOf(node) {
  usage.node = node;
  turnTo('usage');
}

/** @param {ViewName} view */
function turnTo(view) {
  stage.view = view;
  byId('page').dataset.view = view;
  changed();
}

/** Draws the tabs, and the heading and content of any view except "versions". */
export function showView() {
  const { run, view } = stage;
  if (!run.traffic) return;
  /** @param {ViewName} name */
  const tab = (name) =>
    make(
      'button',
      { id: `view-${name}`, 'aria-pressed': String(name === view), onclick: () => turnTo(name) },
      capital(name),
    );
  refill(byId('views'), ...viewsOf(run).map(tab));
  if (view === 'versions') return;
  const { finding } = desk;
  const whole = run.lives.length ? headline(run) : `A run of ${counted(run.nodes, 'node')}`;
  const all = {
    members: 'Membership as each node sees it',
    usage: 'Traffic and resource usage',
    messages: whole,
  }[view];
  byId('headline').textContent = finding ? finding.title : all;
  byId('summary').textContent = finding ? `${capital(finding.text)}.` : '';
  showVerdict(finding ? '' : verdictSentence(run));
  if (view === 'members') showMembership(run, members.intervals, members.time, finding);
  else if (view === 'usage') showUsage(run, usage.node, chooseUsageOf, finding);
  else redraw();
}
