// The browser of the tests, and checks for each page.

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, afterEach } from 'node:test';
import { chromium } from 'playwright-core';
import { record } from './cluster.js';
import { report } from './harness.js';

const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
const folder = mkdtempSync(join(tmpdir(), 'hearsay-page-'));
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium-headless-shell',
  args: ['--no-sandbox'],
});
/**
 * The errors that the pages of this test reported.
 * @type {string[]}
 */
const complaints = [];

after(async () => {
  await browser.close();
  rmSync(folder, { recursive: true });
});
afterEach(async () => {
  for (const context of browser.contexts()) await context.close();
  assert.deepEqual(complaints.splice(0), [], 'the console of the browser must stay empty');
});

/** @typedef {import('playwright-core').Page} Page */
/** @type {WeakMap<Page, import('playwright-core').CDPSession>} */
const meters = new WeakMap();

/**
 * Opens an address.
 * @param {string} address
 * @param {import('playwright-core').BrowserContextOptions} [options]
 * @returns {Promise<Page>}
 */
export async function open(address, options = {}) {
  const context = await browser.newContext({ viewport: { width: 1440, height: 900 }, ...options });
  const page = await context.newPage();
  page.setDefaultTimeout(60_000); // a busy machine is slow
  page.on('console', (message) => {
    const refused = /status of (401|507)/.test(message.text()); // the browser notes each refusal of a server
    if (!refused) complaints.push(message.text());
  });
  page.on('pageerror', (error) => complaints.push(String(error)));
  page.on('dialog', (dialog) => complaints.push(`a dialog: ${dialog.message()}`));
  const devtools = await context.newCDPSession(page);
  await devtools.send('Performance.enable', { timeDomain: 'threadTicks' });
  meters.set(page, devtools);
  await page.goto(address);
  return page;
}

/**
 * Opens a report from disk.
 * @param {Recording} recording
 * @param {string} [place]
 * @param {import('playwright-core').BrowserContextOptions} [options]
 */
export async function openReport(recording, place = '', options = {}) {
  const file = join(folder, 'report.html');
  writeFileSync(file, report(recording));
  const page = await open(`file://${file}#${place}`, options);
  await page.waitForFunction(() => document.getElementById('headline')?.textContent !== 'Hearsay');
  return page;
}

/**
 * Runs a scenario, and opens the page that the program wrote.
 * @param {string} name
 * @param {import('playwright-core').BrowserContextOptions} [options]
 */
export async function openRun(name, options = {}) {
  const file = join(folder, `${name}.html`);
  record(name, file);
  return open(`file://${file}`, options);
}

/** The seconds of the processor that the page has taken. @param {Page} page */
export async function workOf(page) {
  const { metrics } = await /** @type {import('playwright-core').CDPSession} */ (meters.get(page)).send(
    'Performance.getMetrics',
  );
  return metrics.find(({ name }) => name === 'TaskDuration')?.value ?? Infinity;
}

/** What axe finds wrong. @param {Page} page */
export async function barriers(page) {
  await page.evaluate(AXE);
  const { violations } = await page.evaluate(() => /** @type {any} */ (globalThis).axe.run());
  return violations.map(
    (/** @type {any} */ { id, nodes }) =>
      `${id}: ${nodes.map((/** @type {any} */ node) => node.html).join(' ')}`,
  );
}

/**
 * Waits until an element says this.
 * @param {Page} page
 * @param {string} selector
 * @param {string | RegExp} text
 */
export async function says(page, selector, text) {
  const found = page.locator(selector).filter({ hasText: text });
  await found
    .first()
    .waitFor({ state: 'attached' })
    .catch(async () => {
      assert.fail(`${selector} says "${await page.locator(selector).first().textContent()}", not "${text}"`);
    });
}
