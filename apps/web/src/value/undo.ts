/** Writes that end in a toast with Undo. */
import { useMutation, type UseMutationResult } from "@tanstack/react-query";
import { toHex } from "@lattice/model/internal/bytes";
import { keys } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import { toast } from "../parts/toast.ts";
import { bytesLine } from "../text/bytes-text.ts";
import type { Head, PutReply } from "./kv-messages.ts";
import type { OpenKey } from "./open-key.ts";
import { inPlainWords, restoreBefore } from "./restore.ts";
import { conditionOf } from "./value-draft.ts";

/** `write` returns the hash of its write. `verb` begins the toast, such as "Deleted". */
export function useUndoable<Input = void>(
  of: OpenKey,
  verb: string,
  write: (input: Input) => Promise<Uint8Array>,
): UseMutationResult<void, Error, Input> {
  const { id, methods, key, focusTitle } = of;
  return useMutation({
    mutationFn: async (input) => {
      const hash = await andReload(id, write(input));
      const run = (): Promise<unknown> => andReload(id, restoreBefore({ methods, key, hash }));
      toast({
        text: `${verb} ${bytesLine(key, 120)}`,
        action: { label: "Undo", run },
      });
      focusTitle();
    },
  });
}

/** Writes a version again, if the key still has the versions that the user sees. */
export async function restoreVersion({ methods, key, heads }: OpenKey, version: Head): Promise<Uint8Array> {
  const request = { key, version: toHex(version.hash), if: conditionOf(heads) };
  return (await methods.call<PutReply>("Restore", request)).hash;
}

/** Reloads after a refused write too, because then somebody else has written. */
export async function andReload<Reply>(id: string, write: Promise<Reply>): Promise<Reply> {
  try {
    return await inPlainWords(write);
  } finally {
    // Only the key is awaited: other queries of the store, such as a search, can take long.
    void queryClient.invalidateQueries({
      queryKey: keys.store(id),
      predicate: ({ queryKey }) => queryKey[2] !== "key",
    });
    await queryClient.invalidateQueries({ queryKey: [...keys.store(id), "key"] });
  }
}
