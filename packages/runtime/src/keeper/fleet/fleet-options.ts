/** The options of a keeper on several machines. Nothing here loads the code for that. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { replaceFile } from "@lattice/keeper";
import { advice, LatticeError, reason } from "@lattice/model";

/** Where a keeper on several machines has its truth (docs/run/keeper-fleet.md). */
export interface KeeperEngines {
  /** `postgres://USER:PASSWORD@HOST/NAME` */
  readonly database: string;
  /** `https://HOST/BUCKET` */
  readonly bucket: string;
  readonly bucketKeys: {
    readonly accessKeyId: string;
    readonly secretAccessKey: string;
    readonly sessionToken?: string | undefined;
    /** Default: that in the name of the host, or us-east-1. */
    readonly region?: string | undefined;
  };
}

export interface FleetOptions extends KeeperEngines {
  /** Where this process listens for the others, and where they reach it. Default: a free port of 127.0.0.1. */
  readonly peer?: { readonly host: string; readonly port: number } | undefined;
}

export interface MoveOptions extends KeeperEngines {
  /** That of a process. An import puts the keys there, and an export takes them from there. */
  readonly dataDirectory: string;
  readonly signal?: AbortSignal | undefined;
}

/** It marks the directory of a process whose teams are in a database. */
export const FLEET_FILE = "fleet.json";

export function isOfFleet(directory: string): boolean {
  return existsSync(join(directory, FLEET_FILE));
}

export async function markAsOfFleet(directory: string): Promise<void> {
  if (!isOfFleet(directory)) await replaceFile(join(directory, FLEET_FILE), "{}\n");
}

/** Without its engines, such a process would seem to have lost all teams, and would confirm writes that the others never see. */
export function assertNotOfFleet(directory: string): void {
  if (!isOfFleet(directory)) return;
  const text = reason`the teams of ${directory} are in a database: ${advice("keeper-engines", "start the keeper with its database and its bucket")}`;
  throw new LatticeError("failed-precondition", text);
}
