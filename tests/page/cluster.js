// A running cluster: the program itself, on free ports.

import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';

const PROGRAM = process.env.HEARSAY ?? new URL('../../build/release/bin/hearsay', import.meta.url).pathname;

/** Twelve quick nodes, and no version but those that a test publishes. */
export const QUIET = [
  ...['up', '--nodes', '12', '--start-port', '0', '--interval', '1h'],
  ...['--set', 'gossip.interval=50ms', '--set', 'cluster.commit=alive'],
];

/** A version waits for all nodes, and hardly ever gives up. */
export const PATIENT = [
  '--set',
  'cluster.commit=all',
  '--set',
  'publish.deadline=1h',
  '--set',
  'gossip.rounds=1000',
];

/**
 * Starts the program, which must end well when the test is over.
 * @param {import('node:test').TestContext} test
 * @param {string[]} command
 */
export async function startCluster(test, command = QUIET) {
  const program = spawn(PROGRAM, command, { stdio: ['ignore', 'pipe', 'pipe'] });
  let [said, complained] = ['', ''];
  program.stdout.on('data', (text) => (said += text));
  program.stderr.on('data', (text) => (complained += text));
  const ended = once(program, 'exit');
  test.after(async () => {
    program.kill('SIGINT');
    const [code] = await ended;
    assert.ok([0, 130].includes(code), `the cluster ended with ${code}: ${complained}`);
  });
  const address = await until(() => /http:\S+/.exec(complained)?.[0]);
  /** @param {string} path */
  const read = async (path) => (await fetch(new URL(path, address))).text();
  /** @param {number} node */
  const port = (node) => until(() => new RegExp(`server ${node} on port (\\d+)`).exec(said)?.[1]);
  return { address, read, port };
}

/** Asks the cluster as a script would. @param {string} address @param {string} method @param {string} path @param {object} [body] */
export async function control(address, method, path, body) {
  const headers = { Authorization: `Bearer ${address.split('token=')[1]}` };
  const response = await fetch(new URL(path, address), {
    method,
    headers,
    body: body && JSON.stringify(body),
  });
  assert.ok(response.ok, await response.text());
}

/** Runs the program in the root of the project, to a verdict. @param {string[]} words @param {number[]} codes that it may end with */
export function hearsay(words, codes = [0, 1]) {
  const { status, stderr } = spawnSync(PROGRAM, words, { cwd: new URL('../..', import.meta.url) });
  assert.ok(codes.includes(status ?? -1), `${words.join(' ')} ended with ${status}: ${stderr}`);
}

/** Runs a scenario of this folder once, and writes its page. @param {string} name @param {string} page */
export const record = (name, page) =>
  hearsay(['run', `tests/page/${name}.toml`, '--repeat', '1', '--html', page]);

/**
 * Waits for something.
 * @template T
 * @param {() => T | Promise<T>} found
 * @returns {Promise<NonNullable<T>>}
 */
export async function until(found) {
  for (let i = 0; i < 1000; ++i) {
    const it = await found();
    if (it) return it;
    await new Promise((done) => setTimeout(done, 10));
  }
  assert.fail(`in vain: ${found}`);
}
