/** The code that runs only on an open channel, or to open the first one. The rest of the node gets it from `#session-code`, so that a page can load it later. */
export {
  addresses,
  makeAppeal,
  PresenceExtension,
  probeMembership,
  PushTree,
  requestJoin,
  serveJoin,
  SnapshotExtension,
  SyncSession,
  verifyAppeal,
} from "@lattice/sync";
export { grantJoin } from "../../features/joining/grant-join.ts";
export { joinStore } from "../../features/joining/joining.ts";
