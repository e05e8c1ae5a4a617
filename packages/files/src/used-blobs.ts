/** Says which blobs of a backup belong to a file that the state refers to. The list of a file must come before its chunks. */
import { sha256, toHex, type FileRef } from "@lattice/model";
import type { Blobs } from "./disk/blobs.ts";
import { decodeList, listOf } from "./disk/chunk-list.ts";
import type { StoreHost } from "./store-host.ts";

interface Used {
  readonly references: ReturnType<StoreHost["references"]>;
  readonly names: Set<string>;
  /** By the name of their list. */
  readonly files: ReadonlyMap<string, FileRef>;
}

export class UsedBlobs {
  readonly #host: StoreHost;
  readonly #blobs: Blobs;
  #used: Used | undefined;

  constructor({ host, blobs }: { readonly host: StoreHost; readonly blobs: Blobs }) {
    this.#host = host;
    this.#blobs = blobs;
  }

  async has(blob: Uint8Array): Promise<boolean> {
    const { names, files } = await this.#read();
    const name = toHex(sha256(blob));
    const file = files.get(name);
    if (file !== undefined) for (const chunk of decodeList(blob, file.size)) names.add(chunk.name);
    return names.has(name);
  }

  async #read(): Promise<Used> {
    const references = this.#host.references();
    if (this.#used?.references === references) return this.#used;
    const files = new Map(references.values().map(({ file }) => [listOf(file).name, file]));
    return (this.#used = { references, files, names: await this.#blobs.namesOf(files.values()) });
  }
}
