/** What tabs can ask about the content of files. */
import type { StoreFiles } from "@lattice/files";
import type { FileRef } from "@lattice/model";
import type { Node } from "@lattice/node";
import { openedStore } from "./find-store.ts";
import type { LazyFiles } from "./lazy-files.ts";
import { assertMember } from "./store-calls.ts";

export function fileHandlers(node: Node, files: LazyFiles) {
  const writable = async (id: string): Promise<StoreFiles> => {
    const store = openedStore(node, id);
    assertMember(node, store);
    return await node.filesToWrite(store);
  };
  return {
    putChunk: async ({ store, data }: { store: string; data: Uint8Array }) =>
      await (await writable(store)).addBlob(data),
    putFile: async ({ store, size, hashes }: { store: string; size: bigint; hashes: Uint8Array[] }) =>
      await (await writable(store)).addFile(size, hashes),
    readChunk: async (
      { store, file, start }: { store: string; file: FileRef; start: number },
      signal: AbortSignal,
    ) => await (await files.load()).readChunk(openedStore(node, store), file, start, signal),
    freeFiles: async (store: string) => await (await files.of(openedStore(node, store))).free(),
  };
}
