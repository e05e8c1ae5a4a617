/** What a row offers for its key. Each write replaces only the version that the row shows. */
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { toHex } from "@lattice/model/internal/bytes";
import type { StoreMethods } from "../data/store-methods.ts";
import { Button } from "../parts/button.tsx";
import { Menu } from "../parts/menu.tsx";
import { toast, toastProblem } from "../parts/toast.ts";
import type { PutReply } from "../value/kv-messages.ts";
import { inPlainWords, restoreBefore } from "../value/restore.ts";
import { download } from "./download.ts";
import type { StoreKey } from "./key-source.ts";

interface KeyActionsProps {
  readonly id: string;
  readonly methods: StoreMethods;
  readonly row: StoreKey;
  readonly label: string;
  readonly mayWrite: boolean;
  readonly onOpen: (key: Uint8Array) => void;
  readonly onChanged: () => void;
}

export function KeyActions({
  id,
  methods,
  row,
  label,
  mayWrite,
  onOpen,
  onChanged,
}: KeyActionsProps): ReactNode {
  const { key, hash } = row;
  const action = useMutation({
    mutationFn: ({ run }: { verb: string; run: () => Promise<void> }) => run(),
    // The row may be gone when the answer comes, so the error shows in a toast.
    onError: (error, { verb }) => toastProblem(`Could not ${verb} ${label}`, error),
    onSettled: onChanged,
  });
  const offerUndo = (text: string, written: Uint8Array): void =>
    toast({ text, action: { label: "Undo", run: () => restoreBefore({ methods, key, hash: written }) } });
  const remove = async (): Promise<void> => {
    const reply = await inPlainWords(methods.call<PutReply>("Delete", { key, if: [toHex(hash)] }));
    offerUndo(`Deleted ${label}`, reply.hash);
  };
  const restore = async (): Promise<void> =>
    offerUndo(`Restored ${label}`, await restoreBefore({ methods, key, hash }));
  if (row.deleted === true) {
    return mayWrite ? (
      <Button
        aria-label={`Restore ${label}`}
        isBusy={action.isPending}
        onClick={() => action.mutate({ verb: "restore", run: restore })}
      >
        Restore
      </Button>
    ) : null;
  }
  // A row shows only one version of a conflict, so it cannot delete the others.
  const isInConflict = row.conflicted === true;
  return (
    <Menu
      label={`Actions for ${label}`}
      items={[
        { label: isInConflict ? "Compare versions" : "Open", onSelect: () => onOpen(key) },
        {
          label: "Download",
          onSelect: () => action.mutate({ verb: "download", run: () => download(id, row) }),
        },
        mayWrite &&
          !isInConflict && {
            label: "Delete",
            isDangerous: true,
            onSelect: () => action.mutate({ verb: "delete", run: remove }),
          },
      ]}
    />
  );
}
