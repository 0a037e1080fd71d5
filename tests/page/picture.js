// Takes the pictures of the documents: node tests/page/picture.js && pngquant --ext .png --force docs/*.png

import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { openReport, openRun, says } from './browser.js';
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
