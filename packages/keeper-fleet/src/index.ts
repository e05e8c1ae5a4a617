/**
 * Runs one keeper as a *fleet* of processes on several machines, with its data in PostgreSQL and an S3 bucket (the
 * *engines*). `prepareEngines` checks or sets up those, and each machine then runs a `KeeperProcess`. `importDirectory`
 * and `exportDirectory` move teams from and to a keeper with one process.
 */
export type { Bucket, Database, Engines } from "./engines/engines.ts";
export { Postgres } from "./engines/postgres.ts";
export { findKeeper, otherKeys, prepareEngines } from "./engines/prepare-engines.ts";
export { refuseSecondDatabase } from "./engines/second-database.ts";
export { KeeperProcess, type FleetFigures, type KeeperProcessOptions } from "./keeper-process.ts";
export { exportDirectory } from "./moving/export-directory.ts";
export { assertNotOlder } from "./moving/earlier-imports.ts";
export { importDirectory } from "./moving/import-directory.ts";
export type { MoveReport } from "./moving/move-each.ts";
export { assertNotMovedOut, markAsMovedOut } from "./moving/moved-out.ts";
export type { Links } from "./routing/links.ts";
export { openTlsLinks } from "./routing/tls-links.ts";
export { S3Bucket } from "./s3/s3-bucket.ts";
