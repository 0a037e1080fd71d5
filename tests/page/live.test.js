// The page of a running cluster: what it shows, and what it changes there.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { barriers, open, says } from './browser.js';
import { control, PATIENT, QUIET, startCluster, until } from './cluster.js';

/** @typedef {import('playwright-core').Page} Page */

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

const HASTY = ['up', '--start-port', '0', '--interval', '1h', '--set', 'publish.deadline=1s'];

/** How many versions the headline counts as committed, and as lost. @param {Page} page */
async function countsOn(page) {
  const text = `${await page.locator('h1').textContent()} ${await page.locator('#summary').textContent()}`;
  const [, some, all] = /(All|None|\d+) of the last (\d+) versions/.exec(text) ?? [];
  const committed = some === 'All' ? Number(all) : some === 'None' ? 0 : Number(some);
  return { committed, lost: Number(all) - committed };
}

test('each form works as it opens, and the page then counts as the cluster does', async (t) => {
  const { address, read } = await startCluster(t, HASTY);
  const page = await openLive(address);
  for (const { name } of JSON.parse(await read('/kinds'))) {
    await page.getByRole('combobox', { name: 'Add a fault' }).selectOption(name);
    await press(page, 'Add');
    await page.locator('#form form').waitFor({ state: 'detached' });
    for (let i = 0; i < 3; ++i) await control(address, 'POST', '/publish');
    await until(async () => {
      const { published, committed, lost } = JSON.parse(await read('/status')).versions;
      return published === committed + lost && isDeepStrictEqual(await countsOn(page), { committed, lost });
    });
    await control(address, 'DELETE', `/faults/${name}`);
  }
});

test('a paused node loses versions, says why, and a new page has the same history', async (t) => {
  const { address, read } = await startCluster(t, HASTY);
  const page = await openLive(address);
  await control(address, 'POST', '/faults', { name: 'nap', kind: 'pause', nodes: '1..2' });
  for (let i = 0; i < 3; ++i) await press(page, 'Publish now');
  await says(page, 'h1', 'None of the last 3 versions reached all 6 nodes');
  await says(page, '#story', 'paused to the end.');
  await page.getByRole('spinbutton', { name: 'Node' }).fill('2');
  await press(page, 'Resume node 2');
  await page.getByRole('button', { name: 'Kill node 2' }).waitFor();
  assert.deepEqual(JSON.parse(await read('/status')).nodes.paused, [1]);
  await page.reload();
  await says(page, 'h1', 'None of the last 3 versions reached all 6 nodes');
  await says(page, '#story', 'paused to the end.');
});

test('the controls stay in place while the texts around them change', async (t) => {
  const { address, port } = await startCluster(t, [...QUIET.slice(0, -2), ...PATIENT]);
  const pages = await Promise.all(
    [360, 800, 1200].map((width) => open(address, { viewport: { width, height: 900 } })),
  );
  for (const page of pages) await says(page, 'h1', 'No version yet');
  const places = () =>
    Promise.all(pages.flatMap((page) => ['#publish', '#disc'].map((id) => page.locator(id).boundingBox())));
  const before = await places();
  await fetch(`http://127.0.0.1:${await port(3)}/kv/timeout`, { method: 'PUT', body: '5s' });
  await fetch(`http://127.0.0.1:${await port(3)}/gossip`, { method: 'PUT', body: '777' });
  for (const page of pages) await says(page, 'h1', /^Both versions reached all 12 nodes$/);
  await control(address, 'POST', '/nodes/2/pause');
  for (let i = 0; i < 2; ++i) await control(address, 'POST', '/publish');
  for (const page of pages) await says(page, 'h1', 'Two versions wait for node 2, which is paused');
  assert.deepEqual(await places(), before);
});

test('the row of a fault has its target and its value, and says when it begins', async (t) => {
  const { address } = await startCluster(t);
  const page = await openLive(address);
  await control(address, 'POST', '/faults', {
    name: 'lag',
    kind: 'delay',
    delay: '1s',
    to: [1, 2],
    at: '1h',
  });
  await says(page, '#faults', /delay = 1s, to = \[1, 2\].*begins at 3600/);
  await control(address, 'POST', '/faults', { name: 'crash', kind: 'kill', nodes: { count: 1 } });
  await says(page, '#faults', /nodes = \{ count = 1 \}acted at .*; hit node \d+/);
});

test('a click right after typing a node is not lost', async (t) => {
  const { address, read } = await startCluster(t);
  const page = await openLive(address);
  const field = page.getByRole('spinbutton', { name: 'Node' });
  await field.fill('3');
  await page.keyboard.press('Enter');
  await field.fill('7');
  await page.locator('#kill').click();
  await until(async () => String(JSON.parse(await read('/status')).nodes.down) === '7');
});

test('arrow keys on the slider make one fault', async (t) => {
  const { address, read } = await startCluster(t);
  const page = await openLive(address);
  await page.getByRole('slider', { name: 'Probability of loss' }).focus();
  await Promise.all(Array.from({ length: 20 }, () => page.keyboard.press('ArrowRight')));
  await until(async () => JSON.parse(await read('/faults')).faults[0]?.probability === '20%');
  assert.equal((await read('/scenario')).split('[[fault]]').length, 2);
});

test('a refused value leaves the slider, and a new token works at once', async (t) => {
  const { address, read } = await startCluster(t);
  const page = await openLive(address.replace(/token=.*/, 'token=wrong'));
  const slider = page.getByRole('slider', { name: 'Probability of loss' });
  await slider.fill('40');
  await says(page, '#refusal', 'token');
  await says(page, '#rules', 'Message loss0%');
  await page.goto(address);
  await slider.fill('30');
  await until(async () => JSON.parse(await read('/faults')).faults[0]?.probability === '30%');
});

test('saving gives a file, or says why it cannot', async (t) => {
  const { address } = await startCluster(t);
  const page = await openLive(address);
  const save = () => page.getByRole('link', { name: 'Save all this' }).click();
  const [download] = await Promise.all([page.waitForEvent('download'), save()]);
  assert.equal(download.suggestedFilename(), 'scenario.toml');
  await control(address, 'POST', '/faults', { name: 'loss', kind: 'drop', probability: 0.5 });
  for (let i = 1; i <= 251; ++i) await control(address, 'PATCH', '/faults/loss', { probability: i / 1000 });
  await save();
  await says(page, '#refusal', 'the faults changed too often');
});
