// The page of a running cluster: what it shows, and what it changes there.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { barriers, open, says } from './browser.js';
import { QUIET, startCluster, until } from './cluster.js';

/** @typedef {import('playwright-core').Page} Page */

const PATIENT = [
  '--set',
  'cluster.commit=all',
  '--set',
  'publish.deadline=1h',
  '--set',
  'gossip.rounds=1000',
];

/** @param {string} address */
async function openLive(address) {
  const page = await open(address);
  await says(page, '#link', 'Connected');
  return page;
}

/** @param {Page} page @param {string} name */
const press = (page, name) => page.getByRole('button', { name, exact: true }).click();

test('a version is published, and nodes learn it', async (t) => {
  const { address } = await startCluster(t);
  const page = await openLive(address);
  await says(page, 'h1', 'No version yet');
  await press(page, 'Publish now');
  await says(page, 'h1', /^One version reached every node that is up in \d+ ms$/);
  await says(page, '#moment', /know/);
  await says(page, '#summary', /^Commit latency since the start: p50 ([\d.]+ m?s), p90 \1, p99 \1\./);
  await press(page, 'Publish now');
  await says(page, 'h1', 'Both versions reached every node that is up');
  assert.deepEqual(await barriers(page), []);
});

test('nodes are stopped and started', async (t) => {
  const { address, read } = await startCluster(t);
  const page = await openLive(address);
  await page.getByRole('spinbutton', { name: 'Node' }).fill('7');
  await page.keyboard.press('Enter');
  await press(page, 'Pause node 7');
  await press(page, 'Resume node 7');
  await press(page, 'Kill node 7');
  await says(page, '#rules', 'is down');
  assert.deepEqual(JSON.parse(await read('/status')).nodes.down, [7]);
  await press(page, 'Publish now');
  await says(page, 'h2', 'Node 7 never received version 1');
  await press(page, 'Restart node 7');
  await page.getByRole('button', { name: 'Kill node 7' }).waitFor();
  assert.deepEqual(JSON.parse(await read('/status')).nodes.down, []);
});

test('the page shows the present, also while no version settles', async (t) => {
  const { address } = await startCluster(t, [...QUIET.slice(0, -2), ...PATIENT]);
  const page = await openLive(address);
  /** @param {string} text */
  const shows = (text) => page.locator(`#disc[aria-valuetext$="${text}"]`).waitFor();
  await shows('Now: 12 of 12 nodes are up.');
  await press(page, 'Cut in two');
  await shows('The cluster is cut.');
  await says(page, 'h1', 'Six nodes are cut off from six');
  await press(page, 'Heal split');
  await says(page, 'h1', 'No version yet');
  await shows('Now: 12 of 12 nodes are up.');
  await page.getByRole('spinbutton', { name: 'Node' }).fill('7');
  await page.keyboard.press('Enter');
  await press(page, 'Kill node 7');
  await shows('One node off: 7. Node 7 is chosen.');
  await press(page, 'Publish now');
  await says(page, '#moment', '11 of 11 that are up');
  await says(page, 'h2', 'Node 7 has not received version 1');
  await page.getByRole('slider', { name: 'Time since this version' }).click();
  await says(page, '#moment', /^Replay from \d+ s ago/);
  await press(page, 'Back to now');
  await says(page, '#moment', '11 of 11 that are up');
});

test('the slider for loss is there without a fault', async (t) => {
  const { address, read } = await startCluster(t);
  const page = await openLive(address);
  await page.getByRole('slider', { name: 'Probability of loss' }).fill('40');
  await until(async () => JSON.parse(await read('/faults')).faults[0]?.probability === '40%');
  await press(page, 'End loss');
  await says(page, '#rules', 'Message loss0%');
});

test('quick moves of the slider end at the last value', async (t) => {
  const { address, read } = await startCluster(t);
  const page = await openLive(address);
  await page.getByRole('slider', { name: 'Probability of loss' }).evaluate((element) => {
    for (const value of ['10', '20', '35']) {
      /** @type {HTMLInputElement} */ (element).value = value;
      element.dispatchEvent(new Event('change'));
    }
  });
  await until(async () => JSON.parse(await read('/faults')).faults[0]?.probability === '35%');
  await says(page, '#rules', '35%');
});

test('any fault is added, changed and ended', async (t) => {
  const { address, read } = await startCluster(t);
  const page = await openLive(address);
  const rules = async () => JSON.parse(await read('/faults')).faults;
  await press(page, 'Cut in two');
  await press(page, 'Heal split');
  await page.getByRole('button', { name: 'Cut in two' }).waitFor();
  await page.getByRole('combobox', { name: 'Add a fault' }).selectOption('drop');
  await page.getByLabel('probability', { exact: true }).fill('0.25');
  await press(page, 'Add');
  await page.getByRole('slider', { name: 'Probability of drop' }).fill('100');
  await until(async () => (await rules())[0].probability === '100%');
  await press(page, 'Publish now');
  await until(async () => (await rules())[0].evidence.hit > 2);
  const { hit, eligible } = (await rules())[0].evidence;
  assert.equal(hit, eligible, 'the loss follows the slider');
  await press(page, 'End drop');
  await until(async () => (await rules()).length === 0);
});

test('a value that a client writes spreads, and a node that forgot it is behind', async (t) => {
  const { address, port } = await startCluster(t);
  const page = await openLive(address);
  await fetch(`http://127.0.0.1:${await port(3)}/kv/timeout`, { method: 'PUT', body: '5s' });
  await press(page, 'Key timeout');
  await says(page, '#moment', 'Now: all 12 serve 5s');
  await page.getByRole('spinbutton', { name: 'Node' }).fill('7');
  await page.keyboard.press('Enter');
  await press(page, 'Kill node 7');
  await says(page, '#moment', 'Now: all 11 serve 5s');
  await press(page, 'Restart node 7');
  await says(page, '#moment', 'Now: 11 of 12 serve 5s');
  await says(page, 'h2', 'Node 7 serves nothing');
});

test('what happens while the page does not listen is shown, too', async (t) => {
  const { address, read } = await startCluster(t);
  const [page, other] = [await openLive(address), await openLive(address)];
  await page.route('**/events', async (route) => {
    await press(other, 'Publish now');
    await until(async () => JSON.parse(await read('/status')).versions.committed === 1);
    await says(other, 'h1', /^One version/);
    await route.continue();
  });
  await page.reload();
  await says(page, 'h1', /^One version reached every node/);
});

test('a refusal is told', async (t) => {
  const { address } = await startCluster(t);
  const page = await open(address.replace(/token=.*/, 'token=wrong'));
  await press(page, 'Publish now');
  await says(page, '#refusal', 'token');
});

test('a run that is judged only shows', async (t) => {
  const scenario = new URL('../../scenarios/quickstart.toml', import.meta.url).pathname;
  const { address } = await startCluster(t, ['run', '--page', scenario, '--set', 'publish.versions=1000']);
  const page = await openLive(address);
  await says(page, 'h1', /reached/);
  assert.equal(await page.getByRole('button', { name: 'Publish now' }).count(), 0);
});

test('a committed version is not on its way, although nodes still forward it', async (t) => {
  const { address } = await startCluster(t, [...QUIET.slice(0, -2), ...PATIENT]);
  const page = await openLive(address);
  await press(page, 'Publish now');
  await says(page, '#story', /^Version 1 reached everyone in .*Nodes may still forward it/);
  await says(page, 'h1', 'One version reached all 12 nodes');
});
