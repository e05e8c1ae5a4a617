/** Says which blobs of a backup belong to a file that the state or a cut write refers to. The list of a file must come before its chunks. */
import { sha256, toHex, type FileRef } from "@lattice/model";
import type { Blobs } from "./disk/blobs.ts";
import { decodeList, listOf } from "./disk/chunk-list.ts";
import type { StoreHost } from "./store-host.ts";

interface Used {
  readonly references: ReturnType<StoreHost["references"]>;
  readonly ofCutWrites: ReturnType<StoreHost["references"]> | undefined;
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
    const ofCutWrites = this.#host.cutReferences?.();
    if (this.#used?.references === references && this.#used.ofCutWrites === ofCutWrites) return this.#used;
    const all = [...references.values(), ...(ofCutWrites?.values() ?? [])];
    const files = new Map(all.map(({ file }) => [listOf(file).name, file]));
    return (this.#used = {
      references,
      ofCutWrites,
      files,
      names: await this.#blobs.namesOf(files.values()),
    });
  }
}
