// The page of a search, as people open it: from disk, in a browser.

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { barriers, open, says } from './browser.js';
import { hearsay } from './cluster.js';

const folder = mkdtempSync(join(tmpdir(), 'hearsay-search-'));
after(() => rmSync(folder, { recursive: true }));

test('the page of a search links to the folder of a failure, whatever its name', async () => {
  const kept = join(folder, 'javascript:a <b>#?');
  hearsay([
    'try',
    '--runs',
    '0',
    '--keep',
    kept,
    '--html',
    join(folder, 'try.html'),
    'examples/flawed.py',
    'selfish',
  ]);
  const page = await open(`file://${folder}/try.html`);
  await says(page, 'h1', 'examples/flawed.py selfish: 1 failure in 1 run');
  await says(page, '#outlook', /^Fix the failure/);
  await page.setViewportSize({ width: 390, height: 800 });
  const story = await page.locator('#signatures td:has(code)').boundingBox();
  assert.ok(story && story.width > 340, 'on a phone, the text of a row has the whole width');
  await page.getByRole('link', { name: 'page.html' }).click();
  await says(page, 'h1', /lacks write/);
});

test('the page of nights keeps the text of users as text, and has no barriers', async () => {
  hearsay([
    'merge',
    '--nights',
    'tests/support/released/nights-1.json',
    '--html',
    join(folder, 'nights.html'),
  ]);
  for (const colorScheme of /** @type {const} */ (['light', 'dark'])) {
    const page = await open(`file://${folder}/nights.html`, { colorScheme, bypassCSP: true });
    await says(page, '#signatures tr:nth-child(2)', /not seen.*<script>alert\(#\)<\/script>/);
    assert.equal(await page.locator('#nights tr').count(), 4);
    assert.equal(await page.locator('script').count(), 0);
    assert.deepEqual(await barriers(page), []);
  }
});
