/** Runs a keeper, and makes its tokens (docs/keepers.md). */
export { keeperTeams, type KeptTeam } from "./keeper-teams.ts";
export { keeperToken, type KeeperTokenOptions } from "./keeper-token.ts";
export { openKeeper, type OpenKeeperOptions, type RunningKeeper } from "./open-keeper.ts";
