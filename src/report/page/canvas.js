// Drawing helpers, and the colours and fault symbols that canvases and text share.

/** The symbols of faults. Each is a list of polylines, in a square from about -1 to 1. */
const SHAPES = [
  [
    [
      [-1, -1],
      [1, 1],
    ],
    [
      [1, -1],
      [-1, 1],
    ],
  ],
  [
    [
      [0, -1.35],
      [0, 1.35],
    ],
  ],
  [[...Array(17).keys()].map((i) => [Math.cos((i * Math.PI) / 8), Math.sin((i * Math.PI) / 8)])],
  [
    [
      [-1.2, 0],
      [1.2, 0],
    ],
    [
      [0, -1.2],
      [0, 1.2],
    ],
  ],
  [
    [
      [0, -1.1],
      [1.1, 0.9],
      [-1.1, 0.9],
      [0, -1.1],
    ],
  ],
  [
    [
      [0, -1.3],
      [1.3, 0],
      [0, 1.3],
      [-1.3, 0],
      [0, -1.3],
    ],
  ],
];
const COLOURS = [
  'bg',
  'fg',
  'soft',
  'line',
  'mid',
  'ink',
  'on-ink',
  'fault-0',
  'fault-1',
  'fault-2',
  'fault-3',
  'fault-4',
  'fault-5',
  'on-value',
  'wash',
  'wrong',
  'late',
  ...[...Array(7).keys()].map((value) => `value-${value}`),
];

/** The colours of the theme, by name. @type {Record<string, string>} */
export const colours = {};
/** Fill colours for a version's column, from no node reached to all nodes reached. @type {string[]} */
export const shades = [];
/** Like `shades`, for a lost version. @type {string[]} */
export const greys = [];
export const SHADES = 32;
let font = 'sans-serif';

export function readTheme() {
  const probe = document.body.appendChild(document.createElement('i'));
  for (const name of COLOURS) {
    probe.style.color = `var(--${name})`;
    colours[name] = getComputedStyle(probe).color;
  }
  probe.remove();
  for (let i = 0; i <= SHADES; ++i) {
    shades[i] = mixed(colours.bg, colours.ink, 0.14 + 0.86 * (i / SHADES) ** 1.15);
    greys[i] = mixed(colours.bg, colours.mid, 0.1 + 0.4 * (i / SHADES) ** 1.15);
  }
  font = getComputedStyle(document.body).fontFamily;
}

/** @param {string} from "rgb(1, 2, 3)" @param {string} to @param {number} share */
function mixed(from, to, share) {
  const [a, b] = [from, to].map((colour) => (colour.match(/\d+/g) ?? []).map(Number));
  return `rgb(${a.map((part, i) => Math.round(part + (b[i] - part) * share)).join()})`;
}

/**
 * The index of a fault's colour and symbol, called its "look". The fault -1 means that the receiver was down,
 * and has the look of the first fault that takes nodes down.
 * @param {Run} run
 * @param {number} fault
 */
export function lookOf(run, fault) {
  if (fault >= 0) return fault;
  const taker = run.faults.findIndex(({ kind }) => kind === 'kill' || kind === 'churn');
  return taker >= 0 ? taker : 2;
}

/** @param {number} look */
export const colourOf = (look) => colours[`fault-${look % 6}`];
/** From the seventh fault on, colours repeat with other shapes. @param {number} look */
const shapeOf = (look) => SHAPES[(look + Math.floor(look / 6)) % 6];

/**
 * @param {CanvasRenderingContext2D} pen
 * @param {number} look
 * @param {number} x
 * @param {number} y
 * @param {number} size
 */
export function drawMark(pen, look, x, y, size) {
  pen.strokeStyle = colourOf(look);
  pen.beginPath();
  for (const line of shapeOf(look))
    line.forEach(([dx, dy], i) =>
      i ? pen.lineTo(x + dx * size, y + dy * size) : pen.moveTo(x + dx * size, y + dy * size),
    );
  pen.stroke();
}

/** The symbol of a fault as an SVG element, for use in text. @param {number} look */
export function markElement(look) {
  const svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
  const path = document.createElementNS('http://www.w3.org/2000/svg', 'path');
  svg.setAttribute('viewBox', '-2 -2 4 4');
  svg.setAttribute('class', `mark fault-${look % 6}`);
  svg.setAttribute('aria-hidden', 'true');
  path.setAttribute(
    'd',
    shapeOf(look)
      .map((line) => `M${line.map((point) => point.join(' ')).join('L')}`)
      .join(''),
  );
  svg.append(path);
  return svg;
}

/**
 * Clears a canvas and gives it the resolution of the screen.
 * @param {HTMLCanvasElement} canvas
 * @returns {Paper}
 */
export function paperOf(canvas) {
  const [width, height, dots] = [canvas.clientWidth, canvas.clientHeight, devicePixelRatio || 1];
  if (canvas.width !== Math.round(width * dots)) canvas.width = Math.round(width * dots);
  if (canvas.height !== Math.round(height * dots)) canvas.height = Math.round(height * dots);
  return cleared(canvas, width, height, dots);
}

/** @param {HTMLCanvasElement} canvas @param {number} width @param {number} height @param {number} dots */
function cleared(canvas, width, height, dots) {
  const pen = /** @type {CanvasRenderingContext2D} */ (canvas.getContext('2d'));
  pen.setTransform(dots, 0, 0, dots, 0, 0);
  pen.clearRect(0, 0, width, height);
  pen.textBaseline = 'middle';
  pen.lineCap = pen.lineJoin = 'round';
  pen.font = `12px ${font}`;
  return { pen, width, height };
}

/**
 * @param {CanvasRenderingContext2D} pen
 * @param {string} text
 * @param {number} x
 * @param {number} y
 * @param {{ colour?: string, align?: CanvasTextAlign, size?: number, weight?: number }} [look]
 */
export function write(
  pen,
  text,
  x,
  y,
  { colour = colours.soft, align = 'left', size = 12, weight = 400 } = {},
) {
  pen.fillStyle = colour;
  pen.textAlign = align;
  pen.font = `${weight} ${size}px ${font}`;
  pen.fillText(text, x, y);
}

/** @param {CanvasRenderingContext2D} pen @param {number[][]} points */
export function strokeLine(pen, ...points) {
  pen.beginPath();
  points.forEach(([x, y], i) => (i ? pen.lineTo(x, y) : pen.moveTo(x, y)));
  pen.stroke();
}

/** @param {CanvasRenderingContext2D} pen @param {number} x @param {number} y @param {number} radius */
export function circle(pen, x, y, radius) {
  pen.beginPath();
  pen.arc(x, y, radius, 0, 2 * Math.PI);
}

/** An offscreen canvas that caches a drawing across frames, until its cache key changes. */
export class Picture {
  canvas = document.createElement('canvas');
  key = '';

  /** @param {string} key @param {Paper} paper @param {(paper: Paper) => void} draw */
  show(key, { pen, width, height }, draw) {
    const dots = devicePixelRatio || 1;
    const whole = [key, width, height, dots, colours.bg].join();
    if (whole !== this.key) {
      this.key = whole;
      this.canvas.width = Math.round(width * dots);
      this.canvas.height = Math.round(height * dots);
      draw(cleared(this.canvas, width, height, dots));
    }
    if (width && height) pen.drawImage(this.canvas, 0, 0, width, height);
  }
}
