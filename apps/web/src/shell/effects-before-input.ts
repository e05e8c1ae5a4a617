/**
 * Runs pending effects before the page handles an input, as React does. Preact delays them until after the next paint.
 * Libraries rely on React's order: `useMutation` takes its function in an effect, so a quick Enter would submit
 * the text without its last letter.
 */
import { options } from "preact";

const INPUTS = ["keydown", "click", "submit"];
/** Hidden tabs do not paint. */
const PAINT_MS_MAX = 35;

export function runEffectsBeforeInput(): void {
  let pending: (() => void) | undefined;
  const run = (): void => {
    const effects = pending;
    pending = undefined;
    effects?.();
  };
  options.requestAnimationFrame = (effects) => {
    pending = effects;
    const afterPaint = (): void => {
      clearTimeout(timer);
      cancelAnimationFrame(frame);
      setTimeout(run);
    };
    const timer = setTimeout(afterPaint, PAINT_MS_MAX);
    const frame = requestAnimationFrame(afterPaint);
  };
  // A script may dispatch an event in the middle of a render or an effect.
  for (const type of INPUTS) addEventListener(type, ({ isTrusted }) => isTrusted && run(), { capture: true });
}
