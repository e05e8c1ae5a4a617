/** The data directory of a node (see ARCHITECTURE.md). */
import { rmSync } from "node:fs";
import { join } from "node:path";
import type { Reason } from "@lattice/model";
import { claimDirectory, refuseOthersDirectory, type ClaimedDirectory } from "@lattice/storage";
import { system } from "@lattice/system";
import { removePreview } from "./preview/preview-files.ts";

export function defaultDataDirectory(env: NodeJS.ProcessEnv = process.env): string {
  return env["LATTICE_DATA"] || join(system.dataHome(env), "lattice");
}

/** The files of a node, beside its stores. */
const CONTENTS = [
  "identity.key",
  "meta.db",
  "meta.db-lock",
  "meta.journal",
  "account-phrase",
  "account-move",
  "types.json",
  "lattice.token",
  "web-tls.pem",
  "web-devices.json",
  "web-browsers.json",
];

/** It has another name than the identity of a node, and marks the directory of a keeper. */
export const KEEPER_IDENTITY_FILE = "keeper.key";

export interface DataPaths {
  readonly identity: string;
  readonly inventory: string;
  /** Lists modules with additional store types. */
  readonly types: string;
  readonly socket: string;
  /** Anyone who can read it can use the node over HTTP. */
  readonly token: string;
}

export interface WebPaths extends Pick<DataPaths, "token"> {
  /** The TLS certificate that the node makes for other devices, with its key. */
  readonly certificate: string;
  readonly devices: string;
  readonly browsers: string;
}

export function dataPaths(directory: string): DataPaths & WebPaths {
  return {
    identity: join(directory, "identity.key"),
    inventory: join(directory, "meta.db"),
    types: join(directory, "types.json"),
    socket: join(directory, "lattice.sock"),
    token: join(directory, "lattice.token"),
    certificate: join(directory, "web-tls.pem"),
    devices: join(directory, "web-devices.json"),
    browsers: join(directory, "web-browsers.json"),
  };
}

/**
 * Locks the directory, and creates it if necessary. Throws `in-use` if another process owns it, or why it is
 * unusable. It deletes an app's preview, which the new owner could outdate.
 */
export function lockDataDirectory(directory: string, whatToDo: Reason): ClaimedDirectory {
  refuseOthersDirectory(directory, { owner: "a node", mayShareWith: "a program's store" });
  const claimed = claimDirectory({
    directory,
    lock: "lattice.lock",
    whatToDo,
    contents: CONTENTS,
  });
  removePreview(directory);
  return claimed;
}

/** Deletes the identity and the inventory of a node that has no stores. Throws as `lockDataDirectory` does. */
export function eraseIdentity(directory: string): void {
  const lock = lockDataDirectory(directory, "stop it, and sign out again");
  try {
    eraseLockedIdentity(directory);
  } finally {
    lock.release();
  }
}

/** Like `eraseIdentity`, for a caller that has the lock. */
export function eraseLockedIdentity(directory: string): void {
  // The identity goes last, so that a new one never inherits the name and the contacts of the old one.
  for (const name of CONTENTS.toReversed())
    if (name !== "types.json") rmSync(join(directory, name), { force: true });
  system.sync(directory);
}

/** The socket for the maps, devices and apps of other programs. */
export function guestSocketPath(directory: string): string {
  return join(directory, "handles.sock");
}

export function socketPath(directory: string): string {
  return dataPaths(directory).socket;
}
