import { IN_PROCESS, sharedNode, type Daemon } from "../harness/daemons/index.ts";

/** every-browser.ci.test.ts has the page of the built command. A node in this process serves the same page for less. */
export const WITH_PAGE = { ...IN_PROCESS, hasPage: true } as const;

/** A running node that serves its page, for all tests of the `describe` that calls this. */
export function pageNode(...flags: string[]): Daemon {
  return sharedNode({ ...WITH_PAGE, flags });
}
