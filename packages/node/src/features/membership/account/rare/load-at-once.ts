import * as steps from "./steps.ts";

/**
 * Loads the rarely used steps of an account in Node, where package.json maps `#rare-account-steps` to this file. It
 * imports them at the start, because an `import()` takes real time, which a simulation cannot repeat.
 */
export function loadRareSteps(): Promise<typeof steps> {
  return Promise.resolve(steps);
}
