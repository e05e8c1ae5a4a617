/** Undoes the deletion of a key. */
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { keys } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import type { StoreMethods } from "../data/store-methods.ts";
import { keyLabel } from "../keys/key-label.ts";
import { Button } from "../parts/button.tsx";
import { toast, toastProblem } from "../parts/toast.ts";
import { restoreBefore } from "../value/restore.ts";

interface RestoreButtonProps {
  readonly change: daemon.Change;
  readonly methods: StoreMethods;
  readonly isPrimary?: boolean;
  readonly onRestored: () => void;
}

export function RestoreButton({ change, methods, isPrimary, onRestored }: RestoreButtonProps): ReactNode {
  const { storeId, subject: key } = change;
  const undo = async (hash: Uint8Array): Promise<Uint8Array> => {
    const written = await restoreBefore({ methods, key, hash });
    void queryClient.invalidateQueries({ queryKey: keys.store(toHex(storeId)) });
    return written;
  };
  const restore = useMutation({
    mutationFn: () => undo(change.hash),
    onSuccess: (hash) => {
      toast({ text: `Restored ${keyLabel(key)}`, action: { label: "Undo", run: () => undo(hash) } });
      onRestored();
    },
    onError: (error) => toastProblem(`Could not restore ${keyLabel(key)}`, error),
  });
  return (
    <Button
      variant={isPrimary === true ? "primary" : undefined}
      aria-label={`Restore ${keyLabel(key)}`}
      isBusy={restore.isPending}
      onClick={(event) => {
        // The button disappears when it has worked, so the focus goes to the key beside it, or to the page's heading.
        const link = event.currentTarget.closest(".row")?.querySelector("a");
        restore.mutate(undefined, { onSuccess: () => link?.focus() });
      }}
    >
      Restore
    </Button>
  );
}
