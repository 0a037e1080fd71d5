// Measures the message diagram, in ms of the processor: node tests/page/speed.js

import { test } from 'node:test';
import { openReport, workOf } from './browser.js';
import { crowded } from './made.js';

const FRAMES = 60;

/** @param {import('playwright-core').Page} page */
async function costOfScrolling(page) {
  const before = await workOf(page);
  await page.locator('#scroller').evaluate(async (scroller, frames) => {
    for (let i = 0; i < frames; ++i) {
      scroller.scrollTop += i % 2 ? -30 : 40;
      scroller.dispatchEvent(new Event('scroll'));
      await new Promise(requestAnimationFrame);
    }
  }, FRAMES);
  return (((await workOf(page)) - before) * 1000) / FRAMES;
}

for (const size of [1000, 100_000])
  test(`${size} messages`, async (t) => {
    const page = await openReport(crowded(size));
    const open = (await workOf(page)) * 1000;
    const story = await costOfScrolling(page);
    const before = await workOf(page);
    for (let i = 0; i < 6; ++i) await page.locator('#scroller').press('+');
    const zoom = (((await workOf(page)) - before) * 1000) / 6;
    const figures = Object.entries({ open, story, zoom, zoomed: await costOfScrolling(page) });
    t.diagnostic(figures.map(([name, ms]) => `${name} ${ms.toFixed(1)}`).join(', '));
  });
