/**
 * Reads the *preview* that the node of a folder has left when it stopped, without loading that node's code. See
 * docs/internals/formats.md.
 *
 * A preview counts only if nobody has touched the folder since. The node would then open the same team with the same
 * members and rows. In any other case the start waits for the node, and so reports its errors.
 */
import { parsePreview, type SavedPreview } from "./saved-preview.ts";

/** Another release may have left stores that this one cannot open. A test compares this with `package.json`. */
export const RELEASE = "0.7";

interface Index {
  readonly release: string;
  /** The real path. A node may be unable to start at another one. */
  readonly folder: string;
  /** The id of the store with the rows. */
  readonly store: string;
  readonly sha256: string;
  /** For each path in the folder, what the file was like when the node stopped. */
  readonly stamps: Readonly<Record<string, string>>;
}

/** `wanted` is the name or id that the app has asked for. Never throws. */
export function readFolderPreview(folder: string, wanted: string | undefined): SavedPreview | undefined {
  try {
    // Bundlers for servers and for pages see this file, so it imports nothing of Node.
    const fs = process.getBuiltinModule("node:fs");
    const path = process.getBuiltinModule("node:path");
    const { createHash } = process.getBuiltinModule("node:crypto");

    const index = JSON.parse(fs.readFileSync(path.join(folder, "preview.json"), "utf8")) as Index;
    if (index.release !== RELEASE || index.folder !== fs.realpathSync.native(folder)) return undefined;
    const content = fs.readFileSync(rowsPath(folder, index), "utf8");
    if (createHash("sha256").update(content).digest("hex") !== index.sha256) return undefined;

    const stampOf = (file: string): string => {
      const found = fs.statSync(path.join(folder, file), { bigint: true, throwIfNoEntry: false });
      return found ? `${found.ino} ${found.size} ${found.mtimeNs} ${found.ctimeNs}` : "";
    };
    // The lock shows a node that runs or has crashed, even if it has not written anything.
    const stamps = Object.entries({ ...index.stamps, "lattice.lock": "" });
    if (stamps.some(([file, stamp]) => stampOf(file) !== stamp)) return undefined;
    fs.accessSync(folder, fs.constants.W_OK);

    const { name, names, text } = JSON.parse(content) as { name: string; names: string[]; text: string };
    const saved = wanted !== "" && names.includes(wanted ?? "") ? parsePreview(text) : undefined;
    // `text` has the name with which the team was opened, and it may have been renamed since.
    return saved && { ...saved, store: { ...saved.store, name } };
  } catch {
    // A file is missing or damaged, the folder is read-only, or this is Node 22.2, which lacks `getBuiltinModule`.
    return undefined;
  }
}

/** For a start that has failed before it had the lock. The next one then waits for the node. Never throws. */
export function removeFolderPreview(folder: string): void {
  try {
    const fs = process.getBuiltinModule("node:fs");
    const file = process.getBuiltinModule("node:path").join(folder, "preview.json");
    const index = JSON.parse(fs.readFileSync(file, "utf8")) as Index;
    if (/^[\da-f-]+$/.test(index.store)) fs.rmSync(rowsPath(folder, index), { force: true });
    fs.rmSync(file, { force: true });
  } catch {
    // There is none, or none that `readFolderPreview` would return.
  }
}

function rowsPath(folder: string, { store }: Index): string {
  return process.getBuiltinModule("node:path").join(folder, "stores", store, "state", "draft-preview.json");
}
