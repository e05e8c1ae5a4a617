import * as circleCalls from "../circle-calls.ts";

/** `#circle-calls` in Node. It has no `import()`, because that takes real time, which a simulation cannot repeat. */
export function loadCircleCalls(): Promise<typeof circleCalls> {
  return Promise.resolve(circleCalls);
}
