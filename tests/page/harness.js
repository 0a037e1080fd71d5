// Puts recordings into the page as the program does, so that tests of the page need no C++ build.

import { readFileSync } from 'node:fs';
import { deflateSync } from 'node:zlib';

const PAGE = new URL('../../src/report/page/', import.meta.url);
const FIXTURES = new URL('recordings/', import.meta.url);

/**
 * @param {string} name
 * @returns {string}
 */
export const source = (name) => readFileSync(new URL(name, PAGE), 'utf8');

/** @param {string} name @returns {Recording} */
export const recording = (name) => JSON.parse(readFileSync(new URL(`${name}.json`, FIXTURES), 'utf8'));

/** All modules in one, in the order that the page names. */
export function script() {
  const names = /<!-- modules: (.*) -->/.exec(source('page.html'))?.[1].split(' ') ?? [];
  return names
    .map((name) =>
      source(name)
        .replace(/^import .*\n/gm, '')
        .replace(/^export /gm, ''),
    )
    .join('\n');
}

/** A report: one file. @param {Recording} shown */
export function report(shown) {
  const packed = deflateSync(JSON.stringify(shown)).toString('base64');
  return source('page.html')
    .replace('<link rel="stylesheet" href="page.css">', () => `<style>${source('page.css')}</style>`)
    .replace(
      '<script type="module" src="main.js"></script>',
      () =>
        `<script type="text/plain" id="recording">${packed}</script>\n<script type="module">${script()}</script>`,
    );
}
