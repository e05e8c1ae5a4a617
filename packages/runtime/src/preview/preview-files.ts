/**
 * The two files of a folder's *preview*: the last rows of an app, which its next start shows before the node runs. See
 * docs/internals/formats.md. `@lattice/app` reads them with code of its own, because it must not load this package first.
 *
 * A preview exists only while no node runs. The process that locks the folder deletes it, and a node writes it as its last act.
 * So no sign-out, removal, erasure or crash needs a rule of its own.
 */
import { createHash } from "node:crypto";
import { closeSync, readFileSync, realpathSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { system } from "@lattice/system";
import { VERSION } from "@lattice/model/internal/version";

/** Says where the rows are, and for which files they are true. It has nothing of the team but ids. */
const INDEX_FILE = "preview.json";
const STORE_ID = /^[\da-f-]+$/;
/** A start fails if one of these is wrong, and a node that has run has changed one. */
const NODE_FILES = ["identity.key", "meta.db", "meta.journal"];
const STORE_FILES = ["intentions/log.db", "intentions/log.journal"];

export interface Preview {
  /** The id of the team's root store. */
  readonly store: string;
  /** The id of the store with the rows. */
  readonly tablesStore: string;
  /** The name that the team has now. */
  readonly name: string;
  /** What a call may ask for to get this team. The empty text stands for a call that names none. */
  readonly names: readonly string[];
  readonly text: string;
}

/** Requires the lock, and that all files are closed. Nothing is synced: a reader ignores a torn file. */
export function writePreview(folder: string, { store, tablesStore, name, names, text }: Preview): void {
  const content = JSON.stringify({ name, names, text });
  const ofStores = [store, tablesStore].flatMap((id) => STORE_FILES.map((file) => `stores/${id}/${file}`));
  const index = {
    release: VERSION.split(".", 2).join("."),
    store: tablesStore,
    sha256: createHash("sha256").update(content).digest("hex"),
    stamps: Object.fromEntries(
      [...NODE_FILES, ...ofStores].map((file) => [file, stampOf(join(folder, file))]),
    ),
  };
  try {
    // The index comes first, so that `removePreview` finds the rows after a crash.
    writePrivately(
      join(folder, INDEX_FILE),
      JSON.stringify({ ...index, folder: realpathSync.native(folder) }),
    );
    writePrivately(rowsPath(folder, tablesStore), content);
  } catch {
    // The disk may be full, and an app works without a preview.
    removePreview(folder);
  }
}

/** Requires the lock. */
export function removePreview(folder: string): void {
  const index = join(folder, INDEX_FILE);
  try {
    const { store } = JSON.parse(readFileSync(index, "utf8")) as { store: string };
    if (STORE_ID.test(store)) rmSync(rowsPath(folder, store), { force: true });
  } catch {
    // The index is missing or damaged. Any rows go when their store opens.
  }
  try {
    rmSync(index, { force: true });
  } catch {
    // It is harmless without the rows, and must not keep the node from starting.
  }
}

/** A store deletes the drafts beside its state when it opens. So a program that opens the store without a node deletes this too. */
function rowsPath(folder: string, store: string): string {
  return join(folder, "stores", store, "state", "draft-preview.json");
}

/** Changes when a file is written, replaced or copied, or gets other rights. Empty for a missing file. */
function stampOf(path: string): string {
  const found = statSync(path, { bigint: true, throwIfNoEntry: false });
  return found ? `${found.ino} ${found.size} ${found.mtimeNs} ${found.ctimeNs}` : "";
}

function writePrivately(path: string, content: string): void {
  const fd = system.openPrivate(path, "w");
  try {
    writeFileSync(fd, content);
  } finally {
    closeSync(fd);
  }
}
