/**
 * Real processes of the built `lattice` command, each with its own directory. Both go away after the test.
 *
 *     const [ann, eve] = await Promise.all([startNode(), startNode({ isPrevious: true })]);
 *     await ann.answer("store", "create", "--root");
 *     await ann.admit(eve);
 *     await eve.kill();
 *     const updated = await startNode({ directory: eve.dataDirectory });
 *     await expectSame(ann, updated);
 *
 * With the options `IN_PROCESS`, the daemon runs in the process of the test, which is much cheaper.
 * Programs that run without vitest, such as benchmarks, import `daemon.ts` alone.
 */
export type { Answer } from "../../../apps/cli/demo/node-process.ts";
export { temporaryDirectory } from "../temporary-directory.ts";
export { freePort } from "../free-port.ts";
export { Daemon, LATTICE } from "./daemon.ts";
export { expectRefusal, expectSame, expectVerified } from "./expectations.ts";
export { KeyValues } from "./key-values.ts";
export { SharedStore } from "./shared-store.ts";
export {
  IN_PROCESS,
  newKeeper,
  newNode,
  sharedNode,
  startNode,
  startPair,
  withIdentityOf,
} from "./test-daemons.ts";
