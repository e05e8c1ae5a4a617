/** Asks the members of a store for a second copy of its files, and says what came of it. */
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { LatticeError } from "@lattice/model/errors";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { reloadStores } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { toast, toastProblem } from "../parts/toast.ts";
import { shownText } from "../text/shown-text.ts";

export function CopyFiles({ store }: { readonly store: string }): ReactNode {
  const copy = useMutation({
    mutationFn: () => copyFiles(store),
    onError: (error) => toastProblem("Could not copy the files", error),
    onSuccess: (text) => {
      toast({ text });
      return reloadStores();
    },
  });
  return (
    <div className="row-actions">
      <Button isBusy={copy.isPending} onClick={() => copy.mutate()}>
        {copy.isPending ? "Copying…" : "Copy"}
      </Button>
    </div>
  );
}

async function copyFiles(store: string): Promise<string> {
  const others = (await lattice.store.listPeers({ store })).peers.filter(({ self }) => !self);
  if (!others.some(({ live }) => live))
    return "Nothing was copied, because no other member is connected. Try again when one is.";
  try {
    // With `oneWrite`, the wait covers the files of this store that have no second copy.
    const { holders } = await lattice.store.wait({ store, members: ["2"], oneWrite: true });
    const keys = new Set(holders.map(toHex));
    const names = others
      .filter(({ peer, name }) => name !== "" && keys.has(toHex(peer)))
      .map(({ name }) => shownText(name));
    return `The files now have a second copy${names.length === 0 ? "" : ` on ${names.join(", ")}`}.`;
  } catch (error) {
    if (LatticeError.from(error).code !== "timeout") throw error;
    return "The files have no second copy yet. A transfer that has begun continues, and the row disappears when it is done.";
  }
}
