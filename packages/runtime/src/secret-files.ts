/** Keeps each secret of a node in a file of its own, so that the data directory has no trace of a deleted one. */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { isOutOfRoom, LatticeError, systemErrorName } from "@lattice/model";
import type { SecretName, Secrets } from "@lattice/node";
import { replaceFile } from "@lattice/storage";
import { system } from "@lattice/system";

export function secretFilesIn(directory: string): Secrets {
  // The warnings of each call ask for the phrase, so a file is read only once.
  const texts = new Map<SecretName, string | undefined>();

  const read = (name: SecretName): string | undefined => {
    if (texts.has(name)) return texts.get(name);
    const path = join(directory, name);
    texts.set(name, existsSync(path) ? readFileSync(path, "utf8") : undefined);
    return texts.get(name);
  };

  const write = (name: SecretName, text: string): void => {
    if (text === (read(name) ?? "")) return;
    texts.delete(name);
    const path = join(directory, name);
    try {
      if (text !== "") return replaceFile(path, text);
      rmSync(path, { force: true });
      system.sync(directory);
    } catch (cause) {
      const code = isOutOfRoom(cause) ? "disk-full" : "failed-precondition";
      throw new LatticeError(code, `cannot write ${path}: error ${systemErrorName(cause)}`, { cause });
    }
  };

  return { read, write };
}
