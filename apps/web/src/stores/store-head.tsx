/** Shows the name of a store, and whether its members have everything. */
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { shortHex } from "@lattice/model/internal/short-form";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { reloadStores } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { usePageTitle } from "../parts/page-head.tsx";
import { toast, toastProblem } from "../parts/toast.ts";
import { UserText } from "../parts/user-text.tsx";
import { storeTitle } from "./store-tree.ts";
import { areAllBack, withoutAbsentPages, withPlainError } from "./sync-failures.ts";

interface StoreHeadProps {
  readonly store: daemon.Store;
  readonly status: daemon.StoreStatus | undefined;
}

export function StoreHead({ store, status }: StoreHeadProps): ReactNode {
  const sync = useMutation({
    mutationFn: () => lattice.store.sync({ store: toHex(store.id) }),
    onSuccess: (reply) => {
      const peers = withoutAbsentPages(reply.peers);
      const isOver = async (): Promise<boolean> => {
        const now = await lattice.store.listPeers({ store: toHex(store.id) });
        return areAllBack(peers, [...now.peers, ...now.keepers]);
      };
      toast({
        text: [
          ...peers.map(withPlainError).map(outcomeText),
          ...(peers.length === 0 ? ["Nothing was exchanged, because there is nobody to sync with."] : []),
          ...reply.missing.map((line) => `Not in sync: ${line}.`),
        ].join(" "),
        isOver: peers.some(({ error }) => error !== "") ? isOver : undefined,
      });
    },
    onError: (error) => toastProblem("Could not sync", error),
    onSettled: reloadStores,
  });
  usePageTitle(storeTitle(store));
  const hasOthers =
    status !== undefined && status.memberCount + (status.keeperCount ?? 0) > 1 && store.outside !== true;
  return (
    <header className="store-head">
      <h1 tabIndex={-1}>
        <UserText text={storeTitle(store)} clip />
      </h1>
      {store.encrypted === true && <span className="badge">encrypted</span>}
      {status?.role === "reader" && <span className="badge">read only</span>}
      {hasOthers && (
        <Button icon="sync" isBusy={sync.isPending} onClick={() => sync.mutate()}>
          {sync.isPending ? "Syncing…" : "Sync now"}
        </Button>
      )}
    </header>
  );
}

function outcomeText({ peer, name, error }: daemon.PeerSync): string {
  const who = name || shortHex(peer);
  return error === "" ? `Exchanged writes with ${who}.` : `Could not sync with ${who}: ${error}.`;
}
