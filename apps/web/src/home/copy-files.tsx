/** Asks the members of a store for a second copy of its files, and says what came of it. */
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { LatticeError } from "@lattice/model/errors";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { reloadStores } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { toast, toastProblem } from "../parts/toast.ts";
import { memberNames } from "../peers/member-name.ts";
import { countOf } from "../text/numbers.ts";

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

/** A wait also succeeds if it has nothing to wait for. So the words rest on what the node counts before and after it. */
async function copyFiles(store: string): Promise<string> {
  const before = await copiesOf(store);
  if (before.onlyHereCount === 0) return "There was nothing to copy: no file exists only on this device.";
  if (!before.members.some(({ live }) => live))
    return "Nothing was copied, because no other member is connected. Try again when one is.";
  try {
    // With `oneWrite`, the wait covers the files of this store that have no second copy.
    await lattice.store.wait({ store, members: ["2"], oneWrite: true });
  } catch (error) {
    if (LatticeError.from(error).code !== "timeout") throw error;
  }
  const after = await copiesOf(store);
  if (after.onlyHereCount > 0)
    return `${countOf(after.onlyHereCount, "file has", "files have")} no second copy yet. A transfer that has begun continues, and the row disappears when it is done.`;
  const lacked = new Map(before.members.map(({ peer, lackedFileCount }) => [toHex(peer), lackedFileCount]));
  const takers = after.members.filter(
    ({ peer, lackedFileCount = 0 }) => lackedFileCount < (lacked.get(toHex(peer)) ?? 0),
  );
  return `The files now have a second copy${takers.length === 0 ? "" : ` on ${memberNames(takers)}`}.`;
}

async function copiesOf(store: string): Promise<{ onlyHereCount: number; members: daemon.MemberReceipt[] }> {
  const [{ onlyHereCount }, { members, uncounted }] = await Promise.all([
    lattice.store.listFiles({ store, limit: 1 }),
    lattice.store.receipts({ store }),
  ]);
  if (uncounted === true && onlyHereCount === 0)
    throw new LatticeError("failed-precondition", "this device cannot count its files now; try again later");
  return { onlyHereCount, members };
}
