/**
 * The options of a *fleet*, and the file that marks a data directory as belonging to one. A fleet is a keeper of
 * several processes, whose teams are in its *engines*: PostgreSQL and an S3 bucket.
 *
 * Every keeper needs this file, so it imports nothing from `@lattice/keeper-fleet`, which loads only for a fleet.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { replaceFile, teamsIn } from "@lattice/keeper";
import { advice, LatticeError, reason, type OptionRules } from "@lattice/model";

/** Where a keeper on several machines has its teams (docs/run/keeper-fleet.md). */
export interface KeeperEngines {
  /** `postgres://USER:PASSWORD@HOST/NAME` */
  readonly database: string;
  /** `https://HOST/BUCKET` or `https://BUCKET.HOST`. A further path is a prefix of all keys. */
  readonly bucket: string;
  readonly bucketKeys: {
    readonly accessKeyId: string;
    readonly secretAccessKey: string;
    readonly sessionToken?: string | undefined;
    /** Default: the region in the name of the host, or us-east-1. */
    readonly region?: string | undefined;
  };
  /** Returns the latest keys. It is called whenever the bucket refuses the present ones, as it does when they expire. */
  readonly renewBucketKeys?: () => KeeperEngines["bucketKeys"] | Promise<KeeperEngines["bucketKeys"]>;
}

export const ENGINE_RULES: OptionRules<KeeperEngines> = {
  database: "string",
  bucket: "string",
  bucketKeys: "object",
  renewBucketKeys: "function?",
};

export interface FleetOptions extends KeeperEngines {
  /** Where this process listens for the others, and where they reach it. Default: a free port of 127.0.0.1. */
  readonly peer?: { readonly host: string; readonly port: number } | undefined;
  /** Brings back a `token.key` that was replaced by mistake. The error that refuses that key names the value. */
  readonly undoTokenKey?: string | undefined;
}

export interface MoveOptions extends KeeperEngines {
  /** The data directory of one process. An import puts the keys there, and an export takes them from there. */
  readonly dataDirectory: string;
  /** Stops the move before the next team. */
  readonly signal?: AbortSignal | undefined;
}

export interface ImportOptions extends MoveOptions, Pick<FleetOptions, "undoTokenKey"> {
  /** Lets processes start although the source is only a backup, or a team fails. */
  readonly isFinal?: boolean;
}

/** This file marks the directory of a process whose teams are in a database. Its content does not matter. */
export const FLEET_FILE = "fleet.json";

export function isOfFleet(directory: string): boolean {
  return existsSync(join(directory, FLEET_FILE));
}

/** Every start calls this. It writes only once, so that later starts need no free space. */
export async function markAsOfFleet(directory: string): Promise<void> {
  if (!isOfFleet(directory)) await replaceFile(join(directory, FLEET_FILE), "{}\n");
}

/**
 * Throws if the directory belongs to a fleet. Used without its engines, it would seem to have lost all teams, and a
 * keeper on it would confirm writes that the other processes never see.
 */
export function assertNotOfFleet(directory: string): void {
  if (!isOfFleet(directory)) return;
  // An import leaves the teams in its source. Only the operator knows whether those are still the latest.
  const undoing = existsSync(teamsIn(directory))
    ? `. If no process has run on that database, you can instead delete ${join(directory, FLEET_FILE)} to undo the import`
    : "";
  const text = reason`the teams of ${directory} are in a database: ${advice("keeper-engines", "start the keeper with its database and its bucket")}${undoing}`;
  throw new LatticeError("failed-precondition", text);
}
