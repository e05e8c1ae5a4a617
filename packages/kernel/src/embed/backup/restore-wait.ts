/**
 * Keeps a restored copy from forking its author's chain. The author may have written after the backup, and any member may
 * be the only one that has those writes, even one that the backup does not list. So the copy takes no write until it has
 * synced with every other member, and with at least one. Driver.
 *
 * The file `restored` exists for as long as the copy waits. Each line has the id of a member that it has synced with.
 */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { checkArguments, equalBytes, idText, LatticeError, type PubKey } from "@lattice/model";
import { replaceFile } from "@lattice/storage";
import { system } from "@lattice/system";
import type { Store } from "../../driver/store.ts";
import type { BlockOf } from "../../gate/block.ts";
import { embeddingOf } from "../embedding.ts";

/**
 * Lets a restored copy write without waiting for the other members. Call it if their copies are lost, or if there never
 * were any. If one of them does have later writes of this author, nothing is lost, but the author's chain forks.
 */
export async function resumeWrites(store: Store, ...surplus: []): Promise<void> {
  checkArguments("resumeWrites", surplus, []);
  embeddingOf("resumeWrites", store).restoreWait?.end();
}

export class RestoreWait {
  readonly #store: Store;
  readonly #directory: string;
  readonly #synced: Set<string>;
  #hasEnded = false;

  /** Returns undefined if the store in this directory does not wait. */
  static attach(store: Store, directory: string): RestoreWait | undefined {
    return existsSync(markIn(directory)) ? new RestoreWait(store, directory) : undefined;
  }

  private constructor(store: Store, directory: string) {
    this.#store = store;
    this.#directory = directory;
    this.#synced = new Set(readFileSync(markIn(directory), "utf8").match(/\S+/g));
    store.gate.set("returning", () => this.#block());
  }

  noteSynced(peer: PubKey): void {
    if (this.#hasEnded || !this.#store.roster.wasAdmitted(peer)) return;
    const isNew = !this.#synced.has(idText(peer));
    this.#synced.add(idText(peer));
    if (this.#awaited().length === 0) this.end();
    else if (isNew) replaceFile(markIn(this.#directory), [...this.#synced].map((id) => `${id}\n`).join(""));
  }

  end(): void {
    removeRestoredMark(this.#directory);
    this.#hasEnded = true;
    this.#store.gate.set("returning", undefined);
  }

  #block(): BlockOf<"returning"> {
    const holders = this.#awaited();
    return { kind: "returning", waitsFor: holders.length === 0 ? "whole-copy" : "holders", holders };
  }

  #awaited(): string[] {
    const { roster, author } = this.#store;
    const others = roster.members().filter(({ key }) => !equalBytes(key, author));
    return others.map(({ key }) => idText(key)).filter((id) => !this.#synced.has(id));
  }
}

export function markRestored(directory: string): void {
  replaceFile(markIn(directory), "");
}

/** A node does not know of the wait, and would write. */
export function assertNoRestoreWait(directory: string): void {
  if (!existsSync(markIn(directory))) return;
  throw new LatticeError(
    "failed-precondition",
    `${directory} comes from a backup, and may lack later writes of its author: open it with openStore of @lattice/kernel, then sync it or call resumeWrites(store)`,
  );
}

function removeRestoredMark(directory: string): void {
  rmSync(markIn(directory), { force: true });
  system.sync(directory);
}

function markIn(directory: string): string {
  return join(directory, "restored");
}
