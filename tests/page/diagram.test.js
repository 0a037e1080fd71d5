// The page of a run of programs, in a browser.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { barriers, openReport, openRun, says } from './browser.js';
import { crowded, finding, talk } from './made.js';

/** @typedef {import('playwright-core').Page} Page */

const SAID = [
  { at: 100, from: 4, to: 0, type: 'broadcast' },
  { at: 100, took: 5, from: 0, to: 2, type: 'news', body: '{"id":9007199254740993}', versions: [1] },
  { at: 100, from: 0, to: 1, type: 'news', versions: [1], fault: 0 },
  { at: 150, took: 5, from: 2, to: 3, type: 'beat', body: '"caf\xc3\xa9"' },
  { at: 160, took: 5, from: 3, to: 0, type: 'beat', versions: [1] },
];
const lacking = talk(SAID, { findings: [finding()] });

/** Where the canvas has the colour of the first fault, right of the gutter; null: nowhere. @param {Page} page */
const placeOfDrop = (page) =>
  page.evaluate(async () => {
    await new Promise(requestAnimationFrame);
    const canvas = /** @type {HTMLCanvasElement} */ (document.getElementById('diagram'));
    const data = canvas.getContext('2d')?.getImageData(0, 0, canvas.width, canvas.height).data ?? [];
    for (let i = data.length - 4; i >= 0; i -= 4) {
      const [x, y] = [(i / 4) % canvas.width, Math.floor(i / 4 / canvas.width)];
      if (x > 160 && data[i] > 160 && data[i + 2] < 40 && data[i + 3] > 250) return { x, y };
    }
    return null;
  });

/** What the arrow keys choose, from the top. @param {Page} page */
async function walk(page) {
  const titles = new Set();
  await page.locator('#scroller').focus();
  for (const key of [...Array(8).fill('ArrowUp'), ...Array(8).fill('ArrowDown')]) {
    await page.keyboard.press(key);
    titles.add(/#(\d+)/.exec((await page.locator('#detail h2').textContent()) ?? '')?.[1]);
  }
  return [...titles].filter(Boolean).sort().join(' ');
}

test('the page of a real run opens at the dropped message', async () => {
  const page = await openRun('flawed');
  await says(page, 'h1', 'Node 2 lacks write 1');
  await says(page, '#name', 'virtual time');
  await says(page, '#detail', /Look here first#\d+ tell, n\d → n2.*dropped by bad wifi.*--stop-at \d+/);
  assert.ok(await placeOfDrop(page));
  await page.getByRole('button', { name: 'Versions' }).click();
  await says(page, '#story h2', 'never received version 1');
});

test('a tap shows a message, and the story leads to the others', async () => {
  const page = await openReport(lacking, '', { hasTouch: true, viewport: { width: 390, height: 844 } });
  await page.getByRole('button', { name: 'Close' }).tap();
  await says(page, '#detail', 'Select an arrow');
  await page.locator('#diagram').tap({ position: (await placeOfDrop(page)) ?? undefined });
  await says(page, '#detail h2', '#3 news, n0 → n1');
  await page.getByRole('button', { name: '#1 broadcast' }).tap();
  await says(page, '#detail', 'A client writes version 1.');
  await page.evaluate(() => (location.hash = 'm=2'));
  await says(page, '#detail pre', '{"id":9007199254740993}');
});

test('keys walk the story, a version, or what the filters leave', async () => {
  const page = await openReport(lacking);
  assert.equal(await walk(page), '1 3');
  await page.getByLabel('Follow version').fill('');
  assert.equal(await walk(page), '1 2 3 4 5');
  await page.getByLabel('Follow version').fill('1');
  assert.equal(await walk(page), '2 3 5');
  await page.getByLabel('Only this type').selectOption('beat');
  assert.equal(await walk(page), '4 5');
  await page.getByLabel('Only with this text').fill('café');
  assert.equal(await walk(page), '4');
  await page.getByLabel('Only with this text').fill('');
  await page.getByLabel('Only this node').selectOption('n2');
  assert.equal(await walk(page), '4');
  await page.keyboard.press('Escape');
  await says(page, '#detail', 'Look here first#3');
});

test('among 100,000 messages the story is on the first screen, and fingers zoom in', async () => {
  const page = await openReport(crowded(100_000), '', { hasTouch: true });
  await says(page, '#detail', 'Look here first#50001');
  assert.ok(await placeOfDrop(page));
  const height = () => page.locator('#scroller').evaluate((scroller) => scroller.scrollHeight);
  assert.ok((await height()) < 900);
  const devtools = await page.context().newCDPSession(page);
  for (const apart of [40, 80, 160]) {
    const touchPoints = [-apart, apart].map((dx, id) => ({ x: 500 + dx, y: 400, id }));
    await devtools.send('Input.dispatchTouchEvent', {
      type: apart === 40 ? 'touchStart' : 'touchMove',
      touchPoints,
    });
  }
  await page.waitForFunction(() => Number(document.getElementById('scroller')?.scrollHeight) > 1500);
  const before = await height();
  await page.getByRole('button', { name: 'Zoom out' }).click();
  assert.ok((await height()) < before);
});

test('bodies, types and logs are text, and bytes are a dump', async () => {
  const evil = '<img src=x onerror=alert(1)></script>';
  const said = [evil, '\u0100\xffA'].map((body) => ({ at: 1, from: 0, to: 1, type: evil, body }));
  const crash = finding({ figure: 'crashes', story: 'moment', text: evil, at_us: 2000 });
  const page = await openReport(talk(said, { lines: [[1500, 1, evil]], findings: [crash] }));
  await says(page, '#detail pre', /^00 ff 41 +··A$/);
  await page.getByRole('button', { name: 'n1 logs' }).click();
  await says(page, '#detail pre', evil);
  assert.equal(await page.locator('img').count(), 0);
});

test('a whole body that ends like half a character is a dump', async () => {
  const said = [{ at: 1, from: 0, to: 1, type: 'ping', body: 'seq\xe9' }];
  const crash = finding({ figure: 'crashes', story: 'moment', text: 'n1 crashed', at_us: 2000 });
  const page = await openReport(talk(said, { findings: [crash] }));
  await says(page, '#detail pre', /^73 65 71 e9 +seq·$/);
});

test('the size of a masked body is that of the message', async () => {
  /** @type {Sending[]} */
  const messages = [[1000, 0, 0, 1, 0, 1, -1, 0, 18, 'key ***', []]];
  const crash = finding({ figure: 'crashes', story: 'moment', text: 'n1 crashed', at_us: 2000 });
  const page = await openReport(talk([], { types: ['ping'], messages, findings: [crash] }));
  await says(page, '#detail .note', /^Some of the 18 bytes are cut off or masked\./);
});

test('servers show who believes what, and lead to the messages of that time', async () => {
  const mistaken = finding({ figure: 'mistaken', story: 'members', version: 0, at_us: 120_000 });
  const page = await openReport(talk(SAID, { findings: [mistaken], beliefs: [[120_000, 1, 0, 0]] }));
  await says(page, '#wrong', 'At 120 ms, some nodes are wrongn1 believes n0 dead, though it is up.');
  assert.deepEqual(await barriers(page), []);
  await page.getByRole('slider', { name: 'Time of the membership views' }).press('ArrowLeft');
  await says(page, '#wrong', 'At 0 ms, all nodes that are up are right');
  await page.getByRole('button', { name: 'Show the messages' }).click();
  assert.equal(await walk(page), '1 2 3 4 5');
});

test('a node that was asked to leave may be believed gone', async () => {
  const changes = /** @type {Traffic['changes']} */ ([[110_000, 0, 'is asked to leave', -1, 1]]);
  const mistaken = finding({ figure: 'mistaken', story: 'members', version: 0, at_us: 120_000 });
  const page = await openReport(talk(SAID, { findings: [mistaken], changes, beliefs: [[120_000, 1, 0, 0]] }));
  await says(page, '#wrong', 'all nodes that are up are right▼ At 110 ms, n0 is asked to leave.');
});

test('light, dark and on a phone, nothing stands in the way of the diagram', async () => {
  for (const [colorScheme, width] of /** @type {const} */ ([
    ['light', 390],
    ['dark', 1400],
  ])) {
    const page = await openReport(lacking, '', { colorScheme, viewport: { width, height: 844 } });
    assert.deepEqual(await barriers(page), []);
    assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= width);
  }
});

test('a run without messages has a page', async () => {
  const page = await openReport(talk([], {}, { versions: [], faults: [] }));
  await says(page, '#marks', '0 messages');
  for (const key of ['ArrowDown', '+', 'Escape']) await page.locator('#scroller').press(key);
});

test('a leak opens at what its node uses', async () => {
  const leak = finding({ figure: 'leaks', story: 'usage', version: 0, node: 1, title: 'Node 1 leaks' });
  const usage = [0, 1].flatMap((node) =>
    [1, 2, 3].map((i) => [i * 50_000, node, 4, 90, 3 + node * i, 7, 2, 2 ** 21]),
  );
  const page = await openReport(talk(SAID, { findings: [leak], usage }));
  await says(page, '#amounts', /^Node 1.*Open sockets: 4 at first, 6 at the end, at most 6\./);
  assert.deepEqual(await barriers(page), []);
  await page.getByRole('button', { name: 'n0', exact: true }).click();
  await says(page, '#amounts', /Open sockets: 3 at first, 3 at the end.*Memory, MiB: 2 at first/);
});

test('logs stand right of all arrows, and a copy says what it is', async () => {
  const twice = talk([SAID[1], SAID[1]], { lines: [[101_000, 0, 'a long line of a log']] });
  /** @type {Traffic} */ (twice.traffic).messages[1][7] = 1;
  const page = await openReport(twice, 'm=2');
  await says(page, '#detail h2', '#2 copy of news');
  await says(page, '#marks', 'copy');
  const places = await page.evaluate(async () => {
    /** @type {Record<string, number>} */
    const written = {};
    CanvasRenderingContext2D.prototype.fillText = (text, x) => void (written[text] = x);
    document.getElementById('close')?.click();
    await new Promise(requestAnimationFrame);
    return written;
  });
  assert.ok(places['a long line of a log'] > places.n3);
});
