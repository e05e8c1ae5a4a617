export { KeeperDirectory, readRecords } from "./disk/keeper-directory.ts";
export { replaceFile } from "./disk/replace-file.ts";
export { makeToken, type Grant, type KeeperAddress } from "./grant.ts";
export { TEAM_TABLES, type KeeperDisk } from "./keeper-disk.ts";
export { Keeper, type KeeperFigures, type KeeperOptions } from "./keeper.ts";
export type { TeamRecord } from "./team-record.ts";
export { KEEPER_PORT } from "@lattice/node/internal/keeper";
