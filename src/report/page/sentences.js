// Generates the sentences that summarize a run.

import { servedSentence } from './keys.js';
import { END, isCommitted, isOpen, knowing, knows, nodesOff } from './recording.js';
import { axisTime, capital, counted, digits, duration, inWords, spaced, times } from './text.js';

/**
 * A phrase for the nodes that a version must reach to commit.
 * @param {Run} run
 */
export function audience(run) {
  if (run.commit === 'alive') return `every node that ${run.live ? 'is' : 'was'} up`;
  if (run.nodes === 1) return 'the only node';
  return run.nodes === 2 ? 'both nodes' : `all ${digits(run.nodes)} nodes`;
}

/** A phrase for the nodes that hold a committed version. @param {Life} life */
export function everyone(life) {
  if (knowing(life, life.committed) === life.times.length) return 'everyone';
  return life.overtaken ? 'all that had nothing newer' : 'all that were up';
}

/**
 * A phrase for the nodes that miss a version: they never received it, or lost it again.
 * @param {Life} life
 */
export function absence({ missing, learned }) {
  return missing.some((node) => learned[node] < Infinity) ? 'without it' : 'never heard';
}

/**
 * A sentence on a live cluster's active partition, or "". The headline needs it because lost versions appear
 * only after their deadline.
 * @param {Run} run
 */
function cutSentence({ live, faults, duration_us }) {
  const open = faults.filter((fault) => live && isOpen(fault, duration_us / 1000));
  const pair = open.flatMap(({ sides }) => sides ?? []).find((sides) => sides.every((side) => side.length));
  if (!pair) return '';
  const [few, many] = pair.map((side) => side.length).sort((a, b) => a - b);
  return `${capital(counted(few, 'node'))} ${few === 1 ? 'is' : 'are'} cut off from ${inWords(many)}`;
}

/** A sentence on the versions that wait for down or paused nodes, or "". @param {Run} run */
function stuckSentence(run) {
  const { stuck = 0, awaited = [] } = run.backlog ?? {};
  if (!stuck) return '';
  const off = nodesOff(run, END);
  const states = [...new Set(awaited.flatMap((node) => off.get(node) ?? []))].sort().join(' or ') || 'off';
  const who =
    awaited.length === 1 ? `node ${awaited[0]}, which is` : `${counted(awaited.length, 'node')} that are`;
  return `${capital(counted(stuck, 'version'))} ${stuck === 1 ? 'waits' : 'wait'} for ${who} ${states}`;
}

/** A sentence on what currently blocks a live cluster, or "". @param {Run} run */
const obstacleSentence = (run) => cutSentence(run) || stuckSentence(run);

/** @param {Run} run */
export const headline = (run) => obstacleSentence(run) || versionsSentence(run) + backlog(run);

/**
 * A suffix that counts the pending versions, if there are many. Without it, the headline of a stalled cluster
 * would report only earlier successes.
 * @param {Run} run
 */
function backlog({ backlog: waiting, lives }) {
  return lives.length && waiting && waiting.versions > 3
    ? `; ${inWords(waiting.versions)} are on the way`
    : '';
}

/** @param {Run} run */
function versionsSentence(run) {
  const lives = !run.lives.length && run.open ? [run.open] : run.lives;
  const over = lives.filter((life) => life.end === 'lost' || isCommitted(life));
  if (!lives.length) return run.live ? 'No version yet' : 'No version was published';
  if (!over.length) return `${capital(counted(run.backlog?.versions || lives.length, 'version'))} on the way`;
  const committed = over.filter(isCommitted).length;
  if (over.length === 1) return headlineOfOne(run, over[0]);
  const all = run.live ? `the last ${digits(over.length)} versions` : `${digits(over.length)} versions`;
  if (committed === 0)
    return over.length === 2 && !run.live
      ? `Neither version reached ${audience(run)}`
      : `None of ${all} reached ${audience(run)}`;
  if (committed < over.length) return `${digits(committed)} of ${all} reached ${audience(run)}`;
  if (over.length === 2) return `Both versions reached ${audience(run)}`;
  return `${run.live ? 'All of' : 'All'} ${all} reached ${audience(run)}`;
}

/** @param {Run} run @param {Life} life */
function headlineOfOne(run, life) {
  if (isCommitted(life)) return `One version reached ${audience(run)} in ${duration(life.committed)}`;
  if (!life.heard) return 'The only version reached no node';
  return life.missed
    ? `The only version missed ${digits(life.missed)} of ${digits(run.nodes)} nodes`
    : 'The only version came too late';
}

/** "Every 200 ms", "Every second". @param {string | number} interval */
const everyTime = (interval) => `Every ${interval === '1s' ? 'second' : spaced(interval)}`;

/**
 * A description of each built-in protocol.
 * @type {Record<string, (parameters: any, others: string, every: string) => string>}
 */
const GOSSIP = {
  push({ rounds, interval }, others) {
    if (Number(rounds) === 0) return 'A node that gets a version does not forward it.';
    const apart = Number(rounds) > 1 ? `, ${interval === '1s' ? 'a second' : spaced(interval)} apart` : '';
    return `A node that gets a version sends it to ${others}, ${times(Number(rounds))}${apart}.`;
  },
  rumor({ direction }, others, every) {
    const push = `each node with updates sends them to ${others}`;
    const pull = `each node asks ${others} for updates`;
    const does = { push, pull }[String(direction)] ?? `each node exchanges updates with ${others}`;
    return `${every}, ${does}, until too many know it already.`;
  },
  'push-pull'(parameters, others, every) {
    const compares = `${everyTime(parameters.exchange).toLowerCase()}, it compares what it holds with another one`;
    return `${GOSSIP.push(parameters, others, every)} And ${compares}.`;
  },
  swim(_, others, every) {
    return `${every}, each node sends ${others} all its updates.`;
  },
  memberlist(_, others, every) {
    return `${every}, each node sends ${others} as many updates as fit into a packet.`;
  },
  'anti-entropy'({ direction }, others, every) {
    const takes = { push: 'sends what they lack', pull: 'takes what it lacks itself' }[String(direction)];
    const does = takes ?? 'both send what the other lacks';
    return `${every}, each node compares what it holds with ${others}, and ${does}.`;
  },
};

/** Explains the gossip protocol of this run. @param {NonNullable<Recording['gossip']>} gossip */
export function gossipSentence({ protocol, parameters }) {
  const { fanout, interval } = parameters;
  const others = `${inWords(Number(fanout))} random ${Number(fanout) === 1 ? 'node' : 'nodes'}`;
  const every = everyTime(interval);
  return GOSSIP[protocol]?.(parameters, others, every) ?? `Nodes gossip by the protocol “${protocol}”.`;
}

/** A sentence on the verdict, or "" if the run has none or has no expectations. @param {Run} run */
export function verdictSentence({ verdict, expectations, reasons }) {
  if (!verdict || (verdict === 'pass' && !expectations.length)) return '';
  const unmet = expectations.find((expectation) => expectation.verdict !== 'pass');
  if (verdict === 'pass' && unmet) return `Passed, with a warning: ${unmet.that} (${unmet.why}).`;
  if (verdict === 'pass')
    return expectations.length === 1 ? `As expected, ${expectations[0].that}.` : 'All expectations hold.';
  const found = expectations.find((expectation) => expectation.verdict === verdict && !expectation.warns);
  const why = found ? `${found.that} (${found.why})` : reasons[0];
  const judged = verdict === 'fail' ? 'Failed' : 'Inconclusive';
  return why ? `${judged}: ${why.replace(/\.$/, '')}.` : `${judged}.`;
}

/** @param {Run} run */
export function interruptionSentence(run) {
  if (!run.interrupted) return '';
  const open = run.lives.filter((life) => life.end === 'open').length;
  const left = open ? `, with ${counted(open, 'version')} on the way` : '';
  return `Interrupted after ${duration(run.duration_us / 1000)}${left}.`;
}

/** @param {Run} run */
export function writesSentence({ lives }) {
  if (!lives.some((life) => life.write)) return '';
  const overtaken = lives.filter((life) => life.overtaken).length;
  const were = overtaken === 1 ? 'was' : 'were';
  const some = overtaken ? `; ${counted(overtaken, 'version')} ${were} overtaken on the way` : '';
  return `Of two values of a key, the later one wins${some}.`;
}

/** The commit latency, with three digits as in the terminal. @param {Run} run */
export function latencySentence({ commit_latency_us: quantiles, live, runs = 1 }) {
  if (!quantiles) return '';
  const shown = ['p50', 'p90', 'p99'].map((name) => {
    const us = quantiles[name];
    if (us === null) return `${name} lost`;
    const ms = Number(us.toPrecision(3)) / 1000;
    return `${name} ${ms < 100 ? `${ms} ms` : duration(ms)}`;
  });
  const scope = live ? ' since the start' : runs > 1 ? ` in all ${digits(runs)} runs` : '';
  return `Commit latency${scope}: ${shown.join(', ')}.`;
}

/** @param {Run} run */
export function summary(run) {
  const gossip = run.gossip && gossipSentence(run.gossip); // Null for a user's program.
  const reads =
    run.traffic && 'A version counts for a node from when a read shows it there, up to its deadline.';
  const versions = obstacleSentence(run) && `${versionsSentence(run)}.`;
  const which = (run.runs ?? 1) > 1 && `This is seed ${run.seed}, one of ${digits(run.runs ?? 1)} runs.`;
  const about = [versions, which, gossip, reads, writesSentence(run), interruptionSentence(run)];
  return `${latencySentence(run)}\n${about.filter(Boolean).join(' ')}`.trim();
}

/**
 * The caption for the displayed version or key at `moment`.
 * @param {Run} run @param {Life} life @param {number} moment
 */
export function momentSentence(run, life, moment) {
  if (life.history) {
    const ago = moment < life.span ? `${axisTime(life.span - moment, 1000)} ago` : 'Now';
    const when = run.live ? ago : axisTime(life.published + moment, 1000);
    return `${when}: ${servedSentence(run, life, moment)}`;
  }
  const know = knowing(life, moment) * run.weight;
  if (moment >= life.committed)
    return `${duration(life.committed)}: ${everyone(life)} know${everyone(life) === 'everyone' ? 's' : ''}`;
  if (life.end === 'lost' && moment >= life.span) {
    if (!life.heard) return 'No node receives it';
    return life.missed
      ? `It ends here: ${digits(life.missed)} ${absence(life)}`
      : run.traffic
        ? 'It was read too late'
        : 'It came too late';
  }
  if (moment >= life.span && !run.live)
    return `The run ends here: ${digits(know)} of ${digits(run.nodes)} know`;
  if (!know) return `Version ${life.id} is published`;
  return `${duration(moment)}: ${digits(know)} of ${digits(run.nodes)} know`;
}

/** The outcome of a version, for screen readers. @param {Run} run @param {Life} life */
export function fate(run, life) {
  const reached = `reached ${digits(life.heard)} of ${digits(run.nodes)} nodes`;
  if (isCommitted(life)) return `version ${life.id}, committed after ${duration(life.committed)}`;
  if (life.end === 'open') return `version ${life.id}, on the way, ${reached}`;
  return `version ${life.id}, lost, ${life.heard ? reached : 'reached no node'}`;
}

/**
 * The caption for the current state of a live cluster. Nodes that are down do not count as having the
 * version.
 * @param {Run} run @param {Life} life @param {number} moment @param {number} age of the version, in ms
 */
export function presentSentence(run, life, moment, age) {
  const down = [...nodesOff(run, END)].filter(([, state]) => state === 'down').map(([node]) => node);
  const up = `${digits(run.nodes - down.length)}${down.length ? ' that are up' : ''}`;
  if (!life.id) return `Now: ${digits(run.nodes - down.length)} of ${digits(run.nodes)} nodes are up`;
  const gone = run.weight > 1 ? 0 : down.filter((node) => knows(life, node, moment)).length;
  const know = `${digits(knowing(life, moment) * run.weight - gone)} of ${up}`;
  return age < 3000
    ? `Now: ${know} know version ${life.id}`
    : `Version ${life.id}, ${Math.round(age / 1000)} s old, reached ${know}`;
}

/** The target and the parameters of a fault, in the syntax of a scenario. @param {Fault} fault */
export function keysSentence({ parameters }) {
  const keys = Object.entries(parameters).filter(([key]) => key !== 'at' && key !== 'probability');
  const isAimed = ['nodes', 'between', 'from', 'to'].some((key) => key in parameters);
  return [...(isAimed ? [] : ['all nodes']), ...keys.map(([key, value]) => `${key} = ${value}`)].join(', ');
}

/** A phrase on when a fault started or will start, and which nodes it has hit. @param {Fault} fault */
export function progressSentence({ windows, next_us: next, lasts, victims }) {
  const at = (/** @type {number} */ us) => duration(us / 1000);
  const [opened, closed] = windows.at(-1) ?? [];
  if (opened === undefined) return next === null ? 'has not begun' : `begins at ${at(next)}`;
  const time =
    lasts && closed === null ? `since ${at(opened)}` : `${lasts ? 'opened' : 'acted'} at ${at(opened)}`;
  const again = next === null || (lasts && closed === null) ? '' : `, again at ${at(next)}`;
  const nodes = victims.slice(0, 4).join(', ') + (victims.length > 4 ? ', …' : '');
  return `${time}${again}${nodes && `; hit ${victims.length === 1 ? 'node' : 'nodes'} ${nodes}`}`;
}

/**
 * Describes the disc for screen readers.
 * @param {Run} run @param {Life} life @param {string} sentence @param {number} time of the run
 */
export function discInWords(run, life, sentence, time) {
  const off = [...nodesOff(run, time).keys()];
  const cut = run.faults.some((fault) => fault.sides && isOpen(fault, time)) ? ' The cluster is cut.' : '';
  const down = off.length
    ? ` ${capital(counted(off.length, 'node'))} off${off.length <= 10 ? `: ${off.join(', ')}` : ''}.`
    : '';
  const subject = life.history ? `Key ${life.history.key}` : `Version ${life.id}`;
  return `${life.id || life.history ? `${subject}. ` : ''}${sentence}.${down}${cut}`;
}
