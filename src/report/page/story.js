// Explains what happened to a version or a node. The text contains faults as objects, to be shown in colour.

import { END, isCommitted, isOpen, knowing, knows, nodesOff } from './recording.js';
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
  return { ...story, text: [...wroteWhat(run, life), ...story.text, ...heldUp(run, life, node)] };
}

/**
 * What the faults do that keep a version from a node although they drop no message.
 * @type {Record<string, string>}
 */
const HINDERS = {
  corrupt: 'damaged messages',
  delay: 'delayed messages',
  hold: 'held messages back',
  pause: 'paused nodes',
  reorder: 'held messages back',
  skew: 'changed the speed of clocks',
  slow: 'slowed nodes down',
  throttle: 'limited the traffic',
};

/** The pauses and the faults that stood between a lost version and a node, or all nodes. @param {Run} run @param {Life} life @param {number} node @returns {Part[]} */
function heldUp(run, life, node) {
  const deadline = run.deadline_us / 1000;
  const late = life.order.filter((each) => life.learned[each] > deadline && (node < 0 || each === node));
  if (life.end !== 'lost' || !late.length) return [];
  const [from, to] = [life.published, life.published + deadline];
  const pauses = run.outages.filter((each) => each.state === 'paused' && each.from <= to && from < each.to);
  const paused = run.weight > 1 ? [] : [...new Set(pauses.map((pause) => pause.node))];
  const who = paused.length === 1 ? `node ${paused[0]} was` : `${counted(paused.length, 'node')} were`;
  const isDropped = droppedOnWayTo(life, late).length > 0;
  /** @param {Fault} fault */
  const mayExplain = ({ kind, parameters: { to: receiver, nodes: target = receiver } }) =>
    kind === 'pause' ? !paused.length : !isDropped && (typeof target !== 'number' || late.includes(target));
  const acted = run.faults.filter(
    (fault) =>
      HINDERS[fault.kind] &&
      (fault.on_nodes || fault.hit > 0) &&
      isOpen(fault, from, to) &&
      mayExplain(fault),
  );
  const reasons = [
    ...(paused.length ? [[`${who} paused`]] : []),
    ...acted.map((fault) => [fault, ` ${HINDERS[fault.kind]}`]),
  ];
  return reasons.length ? [' Before the deadline, ', ...listed(reasons), '.'] : [];
}

/** "Node 7 set key1 to “6”. ". @param {Run} run @param {Life} life @returns {Part[]} */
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
  const dropped = droppedOnWayTo(life, [...life.learned.keys()]);
  const sent = `The initiator sent ${counted(dropped.length, 'message')}: `;
  const text = dropped.length ? [sent, ...whoDropped(run, dropped), '.'] : ['No node received it.'];
  return { title: `Version ${life.id} reached no node`, text, way: -1 };
}

/** @param {Run} run @param {Life} life @returns {Story} */
function storyOfDelay(run, life) {
  if (run.traffic) {
    const text = [`Reads showed it on all nodes after ${duration(life.span)}. Nodes may have had it sooner.`];
    return { title: `Version ${life.id} was read after its deadline`, text, way: -1 };
  }
  const text = [`It took ${duration(life.span)}. The deadline is ${duration(run.deadline_us / 1000)}.`];
  return { title: `Version ${life.id} came too late`, text, way: life.order[life.reached - 1] };
}

/** @param {Run} run @param {Life} life @returns {Story} */
function storyOfLoss(run, life) {
  const { id, missing, missed } = life;
  const few = missed <= 3 && run.weight === 1;
  const names = listed(missing.map((node) => [String(node)])).join('');
  const who = few ? `Nodes ${names}` : capital(counted(missed, 'node'));
  const lacks = absence(life) === 'never heard' ? 'never received' : 'ended without';
  const title = `${who} ${lacks} version ${id}`;
  if (run.weight > 1) return { title, text: [], way: -1 };
  const sent = droppedOnWayTo(life, missing);
  const text = sent.length
    ? [`${wereSent(sent)} to them: `, ...whoDropped(run, sent), '.']
    : [run.traffic ? '' : 'No message with it was dropped on its way to them.'];
  return { title, text: [...text, downToTheEnd(run, life)], way: -1 };
}

/** @param {Run} run @param {Life} life */
function downToTheEnd(run, life) {
  const off = nodesOff(run, life.published + run.deadline_us / 1000);
  const down = life.missing.filter((node) => off.get(node) === 'down').length;
  if (!down) return '';
  const who = down === life.missing.length ? 'All' : capital(inWords(down));
  return ` ${who} of them ${down === 1 ? 'was' : 'were'} down to the end.`;
}

/** @param {Run} run @param {Life} life @param {number} node @returns {Story} */
function storyOfNode(run, life, node) {
  const sent = droppedOnWayTo(life, [node]);
  const [id, heard] = [life.id, life.learned[node]];
  if (heard === Infinity)
    return {
      title: `Node ${node} ${run.live && life.end === 'open' ? 'has not' : 'never'} received version ${id}`,
      text: unheard(run, life, node, sent),
      way: -1,
    };
  const title = knows(life, node, END)
    ? `Node ${node} received version ${id} after ${duration(heard)}`
    : `Node ${node} forgot version ${id}`;
  const earlier = `${capital(counted(sent.length, 'earlier message'))} to it never came: `;
  const text = sent.length
    ? [earlier, ...whoDropped(run, sent, true), '.']
    : [life.write && node === life.order[0] ? '' : 'The first message to it arrived.'];
  return { title, text: [...text, forgetting(life, node)], way: node };
}

/** @param {Life} life @param {number} node */
function forgetting(life, node) {
  const gap = life.forgot.get(node)?.at(-1);
  if (!gap) return '';
  const back = gap[1] < Infinity ? `received it again after ${duration(gap[1])}` : 'never received it again';
  return ` After ${duration(gap[0])} it lost its state, and ${back}.`;
}

/** @param {Run} run @param {Life} life @param {number} node @param {number[]} sent @returns {Part[]} */
function unheard(run, life, node, sent) {
  const down = nodesOff(run, life.published + run.deadline_us / 1000).get(node) === 'down';
  if (run.live && life.end === 'open')
    return sent.length
      ? [`${wereSent(sent)} to it: `, ...whoDropped(run, sent, true), '.']
      : [down ? 'It is down.' : 'No message with it was dropped on its way there.'];
  if (!sent.length)
    return [down ? 'It was down.' : run.traffic ? '' : 'No message with it was dropped on its way there.'];
  const end = down ? ' It was down to the end.' : sent.length > 1 ? ' One would have been enough.' : '';
  return [`${wereSent(sent)} to it: `, ...whoDropped(run, sent, true), `.${end}`];
}

/**
 * Which fault dropped each message on its way to these nodes, even if the page does not draw it.
 * @param {Life} life
 * @param {number[]} nodes
 * @returns {number[]}
 */
function droppedOnWayTo({ losses, unshown }, nodes) {
  const receivers = new Set(nodes);
  return [
    ...losses.filter((loss) => receivers.has(loss.to)).map(({ fault }) => fault),
    ...unshown.flatMap(([fault, counts]) => nodes.flatMap((node) => Array(counts[node]).fill(fault))),
  ];
}

/** "Three messages were sent". @param {number[]} sent */
const wereSent = ({ length }) =>
  `${capital(counted(length, 'message'))} ${length === 1 ? 'was' : 'were'} sent`;

/**
 * Which faults dropped these messages, the worst first: "bad wifi dropped six and split dropped two".
 * @param {Run} run
 * @param {number[]} dropped the fault of each
 * @param {boolean} toOne whether all went to one node
 * @returns {Part[]}
 */
function whoDropped(run, dropped, toOne = false) {
  /** @type {Map<number, number>} */
  const counts = new Map();
  for (const fault of dropped) counts.set(fault, (counts.get(fault) ?? 0) + 1);
  const ranked = [...counts].sort(([, a], [, b]) => b - a);
  const items = ranked.map(([fault, count]) => {
    const many = ranked.length > 1 ? inWords(count) : allOf(count);
    const receiver = toOne ? 'the node was' : count === 1 ? 'its receiver was' : 'their receivers were';
    if (fault < 0) return [`${many} came while ${receiver} down`];
    return [run.faults[fault] ?? 'a new fault', ` dropped ${many}`];
  });
  return listed(items);
}

/** @param {number} count */
const allOf = (count) => ['none', 'it', 'both'][count] ?? `all ${inWords(count)}`;

/** The path from the initiator to this node. @param {Life} life @param {number} node */
export function wayTo(life, node) {
  /** @type {number[]} */
  const way = [];
  for (let at = node; at >= 0 && !way.includes(at); at = life.from[at]) way.unshift(at);
  return way;
}
