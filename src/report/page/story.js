// Generates the explanation (a `Story`) of what happened to a version or a node. Counts come from the
// recording, and causes from its `remedies`: reruns with one change. The text contains fault objects, which
// are displayed in their colours.

import { END, isCommitted, knowing, knows, nodesOff } from './recording.js';
import { absence, everyone } from './sentences.js';
import { capital, counted, digits, duration, inWords, listed, shortened } from './text.js';

/**
 * @param {Run} run
 * @param {Life} life
 * @param {number} node the chosen one, or -1
 * @returns {Story}
 */
export function storyOf(run, life, node) {
  const story = storyOfLife(run, life, node);
  const isBehind = node < 0 || life.missing.includes(node) || life.late.includes(node);
  const more = [...(node < 0 ? alsoLate(run, life) : []), ...(isBehind ? causes(run, life) : [])];
  return { ...story, text: [...wroteWhat(run, life), ...story.text, ...more] };
}

/**
 * A sentence on the faults whose removal makes the version commit in a rerun.
 * @param {Run} run @param {Life} life @returns {Part[]}
 */
function causes({ remedies, faults }, life) {
  const saving = remedies.filter(({ without, saves }) => without.length && saves.includes(life.id));
  const parts = saving.flatMap(({ without }, i) => [
    i ? ', or without ' : ' Without ',
    ...listed(faults.filter(({ name }) => without.includes(name)).map((fault) => [fault])),
  ]);
  return parts.length ? [...parts, ', the same run does not lose it.'] : [];
}

/** A sentence such as "Node 7 set key1 to “6”. ". @param {Run} run @param {Life} life @returns {Part[]} */
function wroteWhat({ weight }, { write, order, heard }) {
  if (!write || !heard) return [];
  const did = Object.entries(write.entries).map(([key, value]) => [
    value === null
      ? `deleted ${shortened(key, 24)}`
      : `set ${shortened(key, 24)} to “${shortened(value, 24)}”`,
  ]);
  return [weight > 1 ? 'A node ' : `Node ${order[0]} `, ...listed(did), '. '];
}

/** @param {Run} run @param {Life} life @param {number} node @returns {Story} */
function storyOfLife(run, life, node) {
  if (node >= 0 && node < life.from.length) return storyOfNode(run, life, node);
  if (isCommitted(life)) return storyOfSuccess(run, life);
  if (life.end === 'open') return storyOfOpen(run, life);
  if (!life.heard) return storyOfNoEntry(run, life);
  if (!life.missed) return storyOfDelay(run, life);
  if (life.missing.length === 1 && run.weight === 1) return storyOfNode(run, life, life.missing[0]);
  return storyOfLoss(run, life);
}

/** @param {Run} run @param {Life} life @returns {Story} */
function storyOfSuccess(run, life) {
  const who = run.nodes === 1 ? 'its node' : everyone(life);
  const each = Math.round(life.sent / run.nodes);
  const perNode = each > 1 && run.nodes > 1 ? `, ${digits(each)} a node` : '';
  const sent = `${digits(life.sent)} ${life.sent === 1 ? 'message' : 'messages'}${perNode}.`;
  return {
    title: `Version ${life.id} reached ${who} in ${duration(life.committed)}`,
    text: [life.end === 'open' ? 'Nodes may still forward it.' : life.sent ? sent : ''],
    way: life.from.length ? life.order[life.reached - 1] : -1,
  };
}

/** @param {Run} run @param {Life} life @returns {Story} */
function storyOfOpen(run, life) {
  const reached = `${digits(life.heard)} of ${digits(run.nodes)} nodes`;
  const forgot = life.reached - knowing(life, END);
  const but = forgot ? `, but ${inWords(forgot)} lost it again` : '';
  if (run.live)
    return { title: `Version ${life.id} is on its way`, text: [`It has reached ${reached}${but}.`], way: -1 };
  const text = [`It had reached ${reached} when the run ended.`];
  return { title: `Version ${life.id} was on its way`, text, way: -1 };
}

/** @param {Run} run @param {Life} life @returns {Story} */
function storyOfNoEntry(run, life) {
  const fates = countsOf(life.fates, [...life.learned.keys()]);
  const text = fates.size
    ? [`The initiator sent ${counted(sumOf(fates), 'message')}: `, ...fatesInWords(run, life, fates), '.']
    : ['No node received it.'];
  return { title: `Version ${life.id} reached no node`, text, way: -1 };
}

/** @param {Run} run @param {Life} life @returns {Story} */
function storyOfDelay(run, life) {
  if (run.traffic) {
    const text = [`Reads showed it on all nodes after ${duration(life.span)}. Nodes may have had it sooner.`];
    return { title: `Version ${life.id} was read after its deadline`, text, way: -1 };
  }
  const { late } = life;
  const text = [`It took ${duration(life.span)}. ${deadlineOf(run)}`];
  return {
    title: `Version ${life.id} came too late${late.length ? ` to ${named(run, late)}` : ''}`,
    text: late.length ? [...text, ' ', ...whatCameTo(run, life, late)] : text,
    way: life.order[life.reached - 1],
  };
}

/** @param {Run} run @param {Life} life @returns {Story} */
function storyOfLoss(run, life) {
  const lacks = absence(life) === 'never heard' ? 'never received' : 'ended without';
  const title = `${capital(named(run, life.missing, life.missed))} ${lacks} version ${life.id}`;
  return { title, text: run.weight > 1 ? [] : whatCameTo(run, life, life.missing), way: -1 };
}

/**
 * A sentence on the nodes that got the version late, if other nodes missed it entirely.
 * @param {Run} run @param {Life} life
 */
function alsoLate(run, { missed, late }) {
  if (!missed || !late.length) return [];
  return [` ${capital(named(run, late))} ${run.traffic ? 'showed' : 'received'} it after the deadline.`];
}

/** @param {Run} run @param {Life} life @param {number} node @returns {Story} */
function storyOfNode(run, life, node) {
  const [id, heard] = [life.id, life.learned[node]];
  if (heard === Infinity)
    return {
      title: `Node ${node} ${run.live && life.end === 'open' ? 'has not' : 'never'} received version ${id}`,
      text: whatCameTo(run, life, [node]),
      way: -1,
    };
  const title = knows(life, node, END)
    ? `Node ${node} received version ${id} after ${duration(heard)}`
    : `Node ${node} forgot version ${id}`;
  const text = life.late.includes(node)
    ? [`${deadlineOf(run)} `, ...whatCameTo(run, life, [node])]
    : life.missing.includes(node)
      ? whatCameTo(run, life, [node])
      : lostBefore(run, life, node);
  return { title, text: [...text, forgetting(life, node)], way: node };
}

/** @param {Life} life @param {number} node */
function forgetting(life, node) {
  const gap = life.forgot.get(node)?.at(-1);
  if (!gap) return '';
  const back = gap[1] < Infinity ? `received it again after ${duration(gap[1])}` : 'never received it again';
  return ` After ${duration(gap[0])} it lost its state, and ${back}.`;
}

/** @param {Run} run */
const deadlineOf = (run) => `The deadline is ${duration(run.deadline_us / 1000)}.`;

/** "node 3", "nodes 2 and 3", "seven nodes". @param {Run} run @param {number[]} nodes @param {number} [count] */
function named({ weight }, nodes, count = nodes.length) {
  if (count > 3 || weight > 1) return counted(count, 'node');
  return `${count === 1 ? 'node' : 'nodes'} ${listed(nodes.map((node) => [String(node)])).join('')}`;
}

/**
 * Describes the messages sent to nodes that did not have the version in time, and whether those nodes were
 * down or paused.
 * @param {Run} run @param {Life} life @param {number[]} nodes @returns {Part[]}
 */
function whatCameTo(run, life, nodes) {
  const fates = countsOf(life.fates, nodes);
  const [sent, them] = [sumOf(fates), nodes.length === 1 ? 'it' : 'them'];
  const were = `${capital(counted(sent, 'message'))} ${sent === 1 ? 'was' : 'were'} sent to ${them}`;
  // For a program, do not claim that nothing was sent: its messages may carry a version unrecognized.
  const none = run.traffic ? [] : [`No message was sent to ${them}.`];
  const messages = sent ? [`${were}: `, ...fatesInWords(run, life, fates, nodes.length === 1), '.'] : none;
  return [...messages, offSentence(run, life, nodes, 'down'), offSentence(run, life, nodes, 'paused')];
}

/** @param {Run} run @param {Life} life @param {number[]} nodes @param {Outage['state']} state */
function offSentence(run, life, nodes, state) {
  const off = nodesOff(run, life.published + run.deadline_us / 1000);
  const count = nodes.filter((node) => off.get(node) === state).length;
  if (!count) return '';
  const who =
    nodes.length === 1 ? 'It' : `${count === nodes.length ? 'All' : capital(inWords(count))} of them`;
  if (run.live && life.end === 'open') return ` ${who} ${count === 1 ? 'is' : 'are'} ${state}.`;
  return ` ${who} ${count === 1 ? 'was' : 'were'} ${state} to the end.`;
}

/**
 * Describes the lost messages that would have delivered the version to `node` earlier.
 * @param {Run} run @param {Life} life @param {number} node @returns {Part[]}
 */
function lostBefore(run, life, node) {
  const faults = countsOf(life.unshown, [node]);
  for (const { to, fault } of life.losses) if (to === node) faults.set(fault, (faults.get(fault) ?? 0) + 1);
  if (!faults.size) return life.write || run.traffic ? [] : ['No earlier message to it was dropped.'];
  const fates = new Map([...faults].map(([fault, count]) => [fault === -1 ? 'refused' : fault, count]));
  const earlier = `${capital(counted(sumOf(fates), 'earlier message'))} to it never came: `;
  return [earlier, ...fatesInWords(run, life, fates, true), '.'];
}

/**
 * The number of messages to `nodes` with each fate, such as dropped or arrived.
 * @param {Fates} fates @param {number[]} nodes
 */
function countsOf(fates, nodes) {
  const all = fates.map(
    ([fate, counts]) => /** @type {const} */ ([fate, nodes.reduce((sum, node) => sum + counts[node], 0)]),
  );
  return new Map(all.filter(([, count]) => count > 0));
}

/** @param {Map<Fate, number>} fates */
const sumOf = (fates) => [...fates.values()].reduce((sum, count) => sum + count, 0);

/**
 * Lists the fates of messages, the most frequent first: "bad wifi dropped six and two missed the deadline".
 * @param {Run} run @param {Life} life @param {Map<Fate, number>} fates
 * @param {boolean} toOne whether all went to one node
 * @returns {Part[]}
 */
function fatesInWords(run, life, fates, toOne = false) {
  const ranked = [...fates].sort(([, a], [, b]) => b - a);
  const items = ranked.map(([fate, count]) => {
    const many = ranked.length > 1 ? inWords(count) : allOf(count);
    if (typeof fate === 'number') return [run.faults[fate] ?? 'a new fault', ` dropped ${many}`];
    const [is, was] = count === 1 ? ['is', 'was'] : ['are', 'were'];
    const receiver = toOne ? 'the node was' : count === 1 ? 'its receiver was' : 'their receivers were';
    const ends = {
      arrived: 'arrived',
      refused: `came while ${receiver} down`,
      rejected: `${was} damaged`,
      under_way: life.end === 'lost' ? 'missed the deadline' : `${run.live ? is : was} still on the way`,
    };
    return [`${many} ${ends[fate]}`];
  });
  return listed(items);
}

/** @param {number} count */
const allOf = (count) => ['none', 'it', 'both'][count] ?? `all ${inWords(count)}`;

/** The nodes on the delivery path from the initiator to `node`. @param {Life} life @param {number} node */
export function wayTo(life, node) {
  /** @type {number[]} */
  const way = [];
  for (let at = node; at >= 0 && !way.includes(at); at = life.from[at]) way.unshift(at);
  return way;
}
