// Formats numbers, times and lists for display.

const SMALL = [
  'no',
  'one',
  'two',
  'three',
  'four',
  'five',
  'six',
  'seven',
  'eight',
  'nine',
  'ten',
  'eleven',
  'twelve',
];

/**
 * 1000000 → "1 000 000", with narrow spaces.
 * @param {number} number
 */
export function digits(number) {
  return Math.round(number).toLocaleString('en').replaceAll(',', '\u202f');
}

/** 3 → "three", 13 → "13". @param {number} number */
export function inWords(number) {
  return SMALL[number] ?? digits(number);
}

/** "one node", "three nodes". @param {number} number @param {string} thing */
export function counted(number, thing) {
  return `${inWords(number)} ${thing}${number === 1 ? '' : 's'}`;
}

/** "once", "twice", "five times". @param {number} number */
export function times(number) {
  return ['never', 'once', 'twice'][number] ?? `${inWords(number)} times`;
}

/** @param {string} text */
export function capital(text) {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Formats a duration with about three digits: "38 ms", "1.32 s", "12.4 s". @param {number} ms */
export function duration(ms) {
  if (ms < 999.5) return `${Math.round(ms)} ms`;
  return `${(ms / 1000).toFixed(ms < 9950 ? 2 : 1)} s`;
}

/**
 * Formats a tick label: "50 ms", "0.5 s", "2 s".
 * @param {number} ms @param {number} step from mark to mark
 */
export function axisTime(ms, step) {
  return step < 100 ? `${ms} ms` : `${Number((ms / 1000).toFixed(1))} s`;
}

/**
 * Inserts a space before the unit of a scenario's duration: "200ms" → "200 ms".
 * @param {string | number} written
 */
export function spaced(written) {
  return String(written).replace(/^([\d.]+)([a-z]+)$/, '$1 $2');
}

/**
 * Joins items as in "a, b and c". Returns parts rather than a string, since faults are shown in colour.
 * @param {Part[][]} items
 * @returns {Part[]}
 */
export function listed(items) {
  return items.flatMap((item, i) => (i === 0 ? item : [i === items.length - 1 ? ' and ' : ', ', ...item]));
}

/** @param {string} text @param {number} most */
export function shortened(text, most) {
  return text.length > most ? `${text.slice(0, most - 1)}…` : text;
}

/** Strips the leading timestamp from a log line. @param {string} line */
export function gist(line) {
  return line.replace(/^(?:(?![a-z]{5}).){0,40}?\d\d:\d\d:\d\d[\d.,Z+:"\]-]*\s+(?=\S)/, '');
}

/** A time of the run, exact enough to tell messages apart: "116.3 ms", "10.121 s". @param {number} us */
export function instant(us) {
  const text =
    Math.abs(us) < 999_950 ? `${Number((us / 1000).toFixed(1))} ms` : `${Number((us / 1e6).toFixed(3))} s`;
  return text.replace('-', '−');
}
