/** Runs a keeper, and makes its tokens (docs/run/start-a-keeper.md). */
export type { AccountFigures, BackupReport, TeamProblem } from "@lattice/keeper";
export type { FleetOptions, KeeperEngines, MoveOptions } from "./fleet/fleet-options.ts";
export { exportKeeper, importKeeper, type MovedKeeper } from "./fleet/move-keeper.ts";
export { reachKeeper } from "./keeper-control.ts";
export type { KeeperOperations } from "./keeper-operations.ts";
export { keeperTeams, type KeptTeam } from "./keeper-teams.ts";
export { keeperAddress, keeperToken, type KeeperTokenOptions } from "./keeper-token.ts";
export { openKeeper, type OpenKeeperOptions, type RunningKeeper } from "./open-keeper.ts";
export { verifyKeeper } from "./verify-keeper.ts";
