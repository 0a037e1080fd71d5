// Takes the screenshots of the manual. tools/pictures runs this, and names the page of a search in SEARCH_PAGE.

import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { open, openReport, openRun, says } from './browser.js';
import { recording } from './harness.js';

test('a picture', async () => {
  const page = await openReport(recording('lossy'), 'v=16&at=end', {
    viewport: { width: 1280, height: 900 },
  });
  await page.screenshot({ path: fileURLToPath(new URL('../../docs/page.png', import.meta.url)) });
});

test('the diagram', async () => {
  const page = await openRun('flawed', { viewport: { width: 1280, height: 760 } });
  await says(page, '#detail', 'Look here first');
  await page.waitForTimeout(200);
  await page.screenshot({ path: fileURLToPath(new URL('../../docs/diagram.png', import.meta.url)) });
});

test('the page of a search', async () => {
  const page = await open(`file://${process.env.SEARCH_PAGE}`, { viewport: { width: 1000, height: 830 } });
  await page.screenshot({ path: fileURLToPath(new URL('../../docs/search.png', import.meta.url)) });
});
