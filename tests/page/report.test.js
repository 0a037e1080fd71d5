// A report, as people open it: from disk, in a browser.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { barriers, openReport, says, workOf } from './browser.js';
import { recording } from './harness.js';
import { letters, losses, made, version as versionOf } from './made.js';

const lossy = recording('lossy');

/**
 * How many nodes knew a version of the recording so many ms after it was published.
 * @param {number} id
 * @param {number} ms
 */
const knew = (id, ms) =>
  lossy.versions[id - 1].learned.filter((ticks) => ticks >= 0 && (ticks * lossy.tick_us) / 1000 <= ms).length;

/** @param {import('playwright-core').Page} page @param {string} name */
const valueOf = async (page, name) =>
  Number(await page.getByRole('slider', { name }).getAttribute('aria-valuenow'));

test('a report opens within a second, at a lost version', async () => {
  const page = await openReport(lossy);
  await says(page, 'h1', '54 of 60 versions reached all 50 nodes');
  await says(page, 'h2', 'Node 4 never received version 16');
  const seconds = await workOf(page);
  assert.ok(seconds < 1, `it took ${seconds} s of the processor, which is what counts on a busy machine`);
});

test('a report opens at a late version, and not at the one that the end of the run has cut short', async () => {
  const fates = /** @type {Fates} */ ([['under_way', [0, 0, 0, 5]]]);
  const late = versionOf(1, [1, 2, 3, 150], { end: 'lost', committed_us: null, late: [3], fates });
  const page = await openReport(made({ versions: [late, versionOf(2, [1, 2, 3, -1], { fates })] }));
  await says(page, 'h2', 'Version 1 came too late to node 3');
});

test('a version spreads and commits', async () => {
  const page = await openReport(lossy, 'v=1&at=0');
  await says(page, '#moment', 'Version 1 is published');
  await page.getByRole('button', { name: 'speed' }).click();
  await page.getByRole('button', { name: 'Play' }).click();
  await says(page, '#moment', /: \d+ of 50 know/);
  await says(page, '#moment', '1.12 s: everyone knows');
  await page.getByRole('button', { name: 'Play' }).waitFor();
});

test('a lost version shows its node, what dropped its messages, and what would have saved it', async () => {
  const page = await openReport(lossy);
  await page.getByRole('button', { name: 'Lost version 18' }).click();
  await says(page, 'h2', 'Node 15 never received version 18');
  await says(page, '#story p', 'Six messages were sent to it: split dropped five and bad wifi dropped one.');
  const row = page.getByRole('row', { name: 'fanout 4' });
  assert.equal(await row.getByRole('img', { name: 'saved', exact: true }).count(), 4);
  await says(page, 'tr:has-text("fanout 4") .left', '3');
  await page.evaluate(() => (location.hash = 'v=16'));
  await says(page, 'h2', 'Node 4 never received version 16');
});

test('the page says when it does not draw every dropped message', async () => {
  const unshown = /** @type {Unshown} */ ([[0, Array(50).fill(1)]]);
  const versions = lossy.versions.map((version) => ({ ...version, unshown }));
  await says(await openReport({ ...lossy, versions }), '#legend', 'Some of the messages dropped by');
});

test('a click into the climb shows the state of that moment', async () => {
  const page = await openReport(lossy, 'v=20&at=end');
  const climb = page.getByRole('slider', { name: 'Time since this version' });
  for (const x of [150, 250, 400]) {
    const before = await valueOf(page, 'Time since this version');
    await climb.click({ position: { x, y: 200 } });
    await page.waitForFunction(
      (old) => Number(document.getElementById('climb')?.ariaValueNow) !== old,
      before,
    );
    const [text, ms] = [
      await climb.getAttribute('aria-valuetext'),
      await valueOf(page, 'Time since this version'),
    ];
    const [from, to] = [knew(20, ms - 1), knew(20, ms + 1)];
    const shown = Number(/ (\d+) of 50 know/.exec(text ?? '')?.[1]);
    assert.ok(shown >= from && shown <= to, `${text}: the recording says ${from} to ${to}`);
  }
});

test('a key shows who serves which value, and who is behind', async () => {
  const page = await openReport(recording('keys'), 'at=6.2');
  await says(page, '#moment', '6.2 s: 1 of 30 serves 11');
  await says(page, 'h2', '29 nodes behind');
  assert.match((await page.getByRole('row', { name: '16 nodes' }).textContent()) ?? '', /^516 nodes3\.20 s$/);
  await page.getByRole('slider', { name: 'Time since this version' }).click({ position: { x: 549, y: 200 } });
  await says(page, 'h2', 'One node behind');
  await page.getByRole('button', { name: 'Key key2' }).click();
  await says(page, 'h2', 'No node is behind');
  await says(page, '#moment', 'all 30 serve 19');
  await page.getByRole('slider', { name: 'Nodes' }).press('ArrowRight');
  await says(page, 'h2', 'Node 0 serves 19');
  await page.getByRole('slider', { name: 'Version', exact: true }).press('ArrowRight');
  await says(page, '#story p', 'Node 21 set key2 to “1”');
  assert.deepEqual(await barriers(page), []);
});

test('the keyboard alone is enough', async () => {
  const page = await openReport(lossy, 'v=16&at=end');
  await page.keyboard.press('Shift+ArrowRight');
  await says(page, 'h2', 'version 18');
  await page.keyboard.press('ArrowLeft');
  await says(page, 'h2', 'Version 17 reached everyone');
  await page.keyboard.press('Comma');
  await says(page, '#moment', /know/);
  await page.getByRole('slider', { name: 'Nodes' }).focus();
  await page.keyboard.press('ArrowRight');
  await says(page, 'h2', 'Node 0 received version 17');
  await page.keyboard.press('Escape');
  await says(page, 'h2', 'Version 17 reached everyone');
  await page.keyboard.press('Space');
  await page.getByRole('button', { name: 'Pause' }).waitFor();
});

test('light, dark and on a phone, nothing stands in the way', async () => {
  for (const colorScheme of /** @type {const} */ (['light', 'dark']))
    for (const width of [390, 1440]) {
      const page = await openReport(lossy, 'v=16&at=end', { colorScheme, viewport: { width, height: 844 } });
      assert.deepEqual(await barriers(page), [], `${colorScheme}, ${width} px wide`);
      const wide = await page.evaluate(() => document.documentElement.scrollWidth);
      assert.ok(wide <= width, `the page is ${wide} px wide on a screen of ${width}`);
    }
});

test('who wants no motion sees the end, and nothing moves', async () => {
  const page = await openReport(lossy, '', { reducedMotion: 'reduce' });
  await says(page, '#moment', 'It ends here: 1 never heard');
  await page.getByRole('button', { name: 'Play' }).waitFor();
});

test('names are text, whatever they look like', async () => {
  const evil = '<img src=x onerror=alert(1)></script><script>alert(2)</script>';
  const faults = lossy.faults.map((fault, i) => ({ ...fault, name: evil + i }));
  const remedies = [{ ...lossy.remedies[0], with: evil }];
  const page = await openReport({ ...lossy, name: evil, faults, remedies }, 'v=16&at=end');
  await says(page, '#story p', evil);
  await says(page, 'table', evil);
  assert.equal(await page.locator('img[src]').count(), 0);
});

test('nothing lost, nothing published, one node, a million nodes', async () => {
  const committed = lossy.versions.filter((version) => version.end === 'committed');
  await says(
    await openReport({ ...lossy, versions: committed }),
    'h1',
    'All 54 versions reached all 50 nodes',
  );
  await says(await openReport({ ...lossy, versions: [] }), 'h1', 'No version was published');
  const plain = { ...committed[0], flight: [], from: '', losses: losses() };
  const one = { ...plain, learned: [3], flight: [3], from: letters([-1]) };
  await says(
    await openReport({ ...lossy, nodes: 1, faults: [], versions: [one] }),
    'h1',
    'One version reached the only node',
  );
  const shares = { ...plain, learned: [...Array(1000).keys()] };
  const page = await openReport(
    { ...lossy, nodes: 1_000_000, weight: 1000, faults: [], node_events: [], versions: [shares] },
    'at=0.4995',
  );
  await says(page, '#moment', '500\u202f000 of 1\u202f000\u202f000 know');
});

test('among more versions than there is room for, the worst of each place is shown', async () => {
  const versions = [...Array(50).keys()].flatMap((lap) =>
    lossy.versions.map((version) => ({
      ...version,
      version: version.version + lap * 60,
      published_us: version.published_us + lap * 15_000_000,
      committed_us: version.committed_us && version.committed_us + lap * 15_000_000,
    })),
  );
  const page = await openReport({ ...lossy, versions, remedies: [], duration_us: 760_000_000 }, 'v=1&at=end');
  const columns = page.getByRole('slider', { name: 'Version', exact: true });
  const width = (await columns.boundingBox())?.width ?? 0;
  const end = versions[versions.length - 1].published_us + lossy.interval_us;
  const lost = 56 + (versions[15].published_us / end) * (width - 56);
  await columns.click({ position: { x: lost, y: 100 } });
  await says(page, 'h2', 'never received version 16');
});

test('a failure stands out, and the latency names its runs', async () => {
  const expectations = [{ that: 'commit_rate >= 99%', verdict: 'fail', why: '90%' }];
  const commit_latency_us = { p50: 643_000, p90: 900_000, p99: null };
  const page = await openReport({ ...lossy, verdict: 'fail', expectations, runs: 166, commit_latency_us });
  await says(page, '#verdict:visible', 'Failed: commit_rate >= 99% (90%).');
  await says(page, '#summary', 'Commit latency in all 166 runs: p50 643 ms, p90 900 ms, p99 lost.');
  const [verdict, summary] = await page
    .locator('#verdict, #summary')
    .evaluateAll((all) =>
      all
        .map((each) => getComputedStyle(each))
        .map(({ color, fontSize }) => ({ color, size: parseFloat(fontSize) })),
    );
  assert.notEqual(verdict.color, summary.color);
  assert.ok(verdict.size > summary.size);
  assert.deepEqual(await barriers(page), []);
});

test('the number of a lost version does not read as a count', async () => {
  const page = await openReport({ ...lossy, versions: lossy.versions.slice(0, 16) });
  await says(page, '#lost', /^One version lost:#16$/);
});
