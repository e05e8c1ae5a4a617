/** Reads all content of one store, and says what is wrong with it. */
import type { Files, Reference } from "@lattice/files";
import type { Store } from "@lattice/kernel";
import { LatticeError } from "@lattice/model";
import type { OpenPart } from "./family.ts";
import { riskText } from "./risk.ts";

export interface FilesVerdict {
  /** The files that are intact on this node. */
  readonly fileCount: number;
  /** One line each. */
  readonly problems: string[];
  readonly warnings: string[];
}

export async function checkFiles(
  files: Files | undefined,
  { store, path }: OpenPart,
  signal: AbortSignal,
): Promise<FilesVerdict> {
  const about = (list: readonly Reference[], text: string): string[] =>
    list.length === 0 ? [] : [`${riskText({ path, kind: "files", files: list })}: ${text}`];
  const check = await run(files, store, signal);
  if (typeof check !== "object")
    return { fileCount: 0, problems: check ? [`"${path}": ${check}`] : [], warnings: [] };
  return {
    fileCount: check.intactCount + check.repaired.length,
    problems: [
      ...about(check.repaired, "damaged or missing on this node, and fetched again; check the disk"),
      ...about(
        check.damaged,
        "damaged or missing on this node, and no connected member has a copy; connect to one that has, or import a backup",
      ),
      ...about(
        check.nowhere,
        "neither on this node nor with any member; import a backup, or put or delete the key",
      ),
    ],
    warnings: about(check.unreachable, "not on this node, and no connected member has a copy"),
  };
}

/** Returns the error if the content cannot be read at all. */
async function run(files: Files | undefined, store: Store, signal: AbortSignal) {
  try {
    await store.rebuilt();
    return await (await files?.ifUsed(store))?.audit.check(signal);
  } catch (error) {
    const { code, message } = LatticeError.from(error);
    if (code === "failed-precondition") return message;
    throw error;
  }
}
