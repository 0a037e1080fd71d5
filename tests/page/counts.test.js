// The pages of real runs tell what these runs did. These tests need no browser.

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { inflateSync } from 'node:zlib';
import { runOf } from '../../src/report/page/recording.js';
import { storyOf } from '../../src/report/page/story.js';
import { inWords } from '../../src/report/page/text.js';
import { hearsay } from './cluster.js';

const [RUNS, NODES, DEADLINE_US] = [16, 6, 1e6];
const FAULTS = [
  'kind = "drop", probability = "60%"',
  'kind = "delay", delay = "1500ms", to = 1',
  'kind = "corrupt", probability = "70%"',
  'kind = "duplicate", probability = "50%"',
  'kind = "partition", between = ["0..1", "*"], at = "1s", for = "2s"',
  'kind = "kill", nodes = { count = 2 }, at = "2100ms", restart_after = "600ms"',
  'kind = "pause", nodes = 4, at = "1s", for = "2500ms"',
  'kind = "reorder", probability = "80%", delay = "1200ms"',
];

const folder = mkdtempSync(join(tmpdir(), 'hearsay-counts-'));
after(() => rmSync(folder, { recursive: true }));

/** @typedef {{ t_us: number, event: string, version?: number, versions?: number[], [key: string]: any }} Traced */

/** @param {string} page */
function runIn(page) {
  const packed = /id="recording">([^<]*)/.exec(readFileSync(page, 'utf8'))?.[1] ?? '';
  return runOf(JSON.parse(String(inflateSync(Buffer.from(packed, 'base64')))), false);
}

/** Runs a scenario that follows from the seed. @param {number} seed */
function play(seed) {
  const [scenario, page, trace] = ['it.toml', 'it.html', 'it.jsonl'].map((name) => join(folder, name));
  const first = seed % FAULTS.length;
  const second = (first + 1 + ((seed * seed + (seed >> 3)) % (FAULTS.length - 1))) % FAULTS.length;
  const text = `world = "sim"
    seed = ${seed}
    cluster.nodes = ${NODES}
    gossip = { protocol = "${['push', 'rumor', 'push-pull'][seed % 3]}", fanout = 2, interval = "250ms" }
    publish = { versions = 4, deadline = "${DEADLINE_US}us" }
    fault = [{ name = "A", ${FAULTS[first]} }, { name = "B", ${FAULTS[second]} }]`;
  writeFileSync(scenario, text);
  hearsay(['run', scenario, '--repeat', '1', '--html', page, '--trace', trace], [0, 1, 2]);
  /** @type {Traced[]} */
  const events = readFileSync(trace, 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  return { text, events, run: runIn(page) };
}

/**
 * What the trace says of the messages with a version to some nodes.
 * @param {Traced[]} events of that version @param {number[]} nodes @param {number} until for the ends of messages
 */
function countsIn(events, nodes, until) {
  const messages = events.filter((each) => nodes.includes(each.to));
  const sent = messages.filter((each) => each.event === 'send');
  const ended = messages.filter((each) => each.event !== 'send' && each.t_us <= until);
  const [A, B] = ['A', 'B'].map((name) => sent.filter((each) => each.fault === name).length);
  const down = ended.filter((each) => each.event === 'fail').length;
  const damaged = ended.filter((each) => each.rejected).length;
  const [arrived, late] = [ended.length - down - damaged, sent.length - A - B - ended.length];
  return { sent: sent.length, A, B, down, damaged, arrived, late };
}

/** The same, as a story says it. @param {string} text */
function countsSaid(text) {
  const [, all = 'no', list = ''] =
    /(\w+) (?:earlier )?messages?(?: w\w+ sent to \w+| to it never came)?: ([^.]*)/.exec(text) ?? [];
  const words = [...Array(13).keys()].map(inWords);
  /** @param {string} word */
  const number = (word) => ({ it: 1, both: 2 })[word] ?? (Number(word) || words.indexOf(word.toLowerCase()));
  /** @param {RegExp} pattern */
  const said = (pattern) => number(pattern.exec(list.replace('all ', ''))?.[1] ?? 'no');
  return {
    sent: number(all),
    ...{ A: said(/A dropped (\w+)/), B: said(/B dropped (\w+)/), down: said(/(\w+) came while/) },
    ...{ damaged: said(/(\w+) w\w+ damaged/), arrived: said(/(\w+) arrived/) },
    late: said(/(\w+) (?:missed the deadline|w\w+ still on the way)/),
  };
}

/** The nodes that lack a version at this time. @param {Traced[]} events @param {number} id @param {number} time */
function lacking(events, id, time) {
  const past = events.filter((each) => each.t_us <= time);
  return [...Array(NODES).keys()].filter((node) => {
    const learned = past.findLast(
      (each) => each.event === 'learn' && each.version === id && each.node === node,
    );
    return (
      !learned || past.some((each) => each.event === 'down' && each.node === node && each.life > learned.life)
    );
  });
}

/** @param {Story} story */
const plain = ({ title, text }) =>
  `${title}. ${text.map((part) => (typeof part === 'string' ? part : part.name)).join('')}`;

/** @param {Traced[]} events @param {number} node */
const learnings = (events, node) => events.filter((each) => each.event === 'learn' && each.node === node);

/** The story of a node that had the version in time. @param {string} text @param {Traced[]} events @param {number} node */
function checkEarlier(text, events, node) {
  const earlier = events.filter((each) => each.t_us < learnings(events, node)[0].t_us);
  const { A, B, down } = countsIn(earlier, [node], Infinity);
  assert.deepEqual(
    countsSaid(text),
    { sent: A + B + down, A, B, down, damaged: 0, arrived: 0, late: 0 },
    text,
  );
}

/** Holds the stories of a version and its nodes against the trace, and returns them. @param {Run} run @param {Life} life @param {Traced[]} all */
function checkStories(run, life, all) {
  const events = all.filter((each) => each.version === life.id || each.versions?.includes(life.id));
  const deadline = Math.round(life.published * 1000) + DEADLINE_US;
  const behind = life.end === 'lost' ? lacking(all, life.id, deadline) : [];
  const late = behind.filter((node) => learnings(events, node).some((each) => each.t_us > deadline));
  const never = behind.filter((node) => !late.includes(node));
  const [story, ...ofNodes] = [-1, ...Array(NODES).keys()].map((node) => plain(storyOf(run, life, node)));
  ofNodes.forEach((text, node) => {
    if (behind.includes(node)) assert.deepEqual(countsSaid(text), countsIn(events, [node], deadline), text);
    else checkEarlier(text, events, node);
  });
  if (life.end === 'lost')
    assert.deepEqual(countsSaid(story), countsIn(events, never.length ? never : late, deadline), story);
  else assert.ok(story.includes(` ${events.filter((each) => each.event === 'send').length} messages`), story);
  for (const group of life.heard ? [never, late].filter(({ length }) => length) : []) {
    const names = group.length > 3 ? `${inWords(group.length)} nodes` : `nodes? ${group.join('(, | and )')}`;
    assert.match(story, new RegExp(names, 'i'));
  }
  return [story, ...ofNodes];
}

test('each count in a story is that of the trace, under two faults at once', () => {
  let told = '';
  for (let seed = 1; seed <= RUNS; ++seed) {
    const { text, events, run } = play(seed);
    try {
      told += run.lives.flatMap((life) => checkStories(run, life, events)).join('\n');
    } catch (error) {
      throw new Error(text, { cause: error });
    }
  }
  for (const phrase of [
    'too late to',
    'after the deadline',
    'was down',
    'damaged',
    'arrived',
    'missed the',
    'forgot',
  ])
    assert.ok(told.includes(phrase), `no story says "${phrase}"`);
});

test('the page of runs that miss a rate shows the first run that lost a version', () => {
  const [scenario, page] = ['rate.toml', 'rate.html'].map((name) => join(folder, name));
  const text = `seed = 2
    cluster.nodes = 2
    gossip = { fanout = 1, rounds = 1, interval = "1ms" }
    publish = { versions = 1, interval = "1ms", fanout = 1 }
    fault = [{ name = "A", kind = "drop", probability = "10%" }]
    expect = [{ that = "commit_rate >= 99.9%" }]`;
  writeFileSync(scenario, text);
  const seeds = ['sim', 'live'].map((world) => {
    hearsay(['run', scenario, '--world', world, '--repeat', '20', '--html', page], [1]);
    const run = runIn(page);
    assert.equal(run.lives[0].end, 'lost');
    return run.seed;
  });
  assert.ok(seeds[0] > 2 && seeds[0] === seeds[1], String(seeds));
});
