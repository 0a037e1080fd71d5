// The instructions for reproducing a run: the nodes' commands, the steps, and the Hearsay command.

import { byId, make, refill } from './dom.js';
import { counted, duration } from './text.js';

/** @param {Run} run */
export function showRecipe({ recipe }) {
  const details = byId('recipe');
  if (!recipe || !details.hidden) return;
  details.hidden = false;
  const steps = recipe.steps.map(([at, text]) =>
    make('li', {}, make('b', {}, duration(at / 1000)), ` ${text}`),
  );
  const commands = recipe.commands.map(([node, command]) => `# node ${node}\n${command}`).join('\n');
  refill(
    details,
    make('summary', {}, `${recipe.program}: ${counted(steps.length, 'step')}, and how to reproduce them`),
    make('ol', {}, ...steps),
    make('pre', { tabindex: 0 }, commands),
    recipe.repeat && make('pre', { tabindex: 0 }, recipe.repeat),
  );
}
