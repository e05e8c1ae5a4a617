/** Offers to raise the schema of a store of a user's own type, and first shows whom that affects. */
import { useState, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { reloadStores } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { ConfirmDialog } from "../parts/confirm-dialog.tsx";
import { toast } from "../parts/toast.ts";
import { storeTitle } from "../stores/store-tree.ts";
import { useOpenNoun } from "../stores/use-open-noun.ts";
import { Setting } from "./setting.tsx";
import { isEverybodyReady, UpgradePlan, useUpgradePlan } from "./upgrade-plan.tsx";

export function UpgradeSetting({ store }: { readonly store: daemon.Store }): ReactNode {
  const [isOpen, setOpen] = useState(false);
  const { data: plan } = useUpgradePlan(toHex(store.id));
  if (plan === undefined || plan.schemaTo === plan.schemaFrom) return null;
  return (
    <Setting
      name="Upgrade"
      help="Newer features are off, so that members with older software can keep up."
      actions={<Button onClick={() => setOpen(true)}>Upgrade</Button>}
    >
      {isOpen ? <UpgradeDialog store={store} plan={plan} onClose={() => setOpen(false)} /> : null}
    </Setting>
  );
}

interface UpgradeDialogProps {
  readonly store: daemon.Store;
  readonly plan: daemon.UpgradeStoreReply;
  readonly onClose: () => void;
}

function UpgradeDialog({ store, plan, onClose }: UpgradeDialogProps): ReactNode {
  const noun = useOpenNoun();
  const [isAccepted, setAccepted] = useState(false);
  const upgrade = async (): Promise<void> => {
    await lattice.store.upgrade({ store: toHex(store.id) });
    await reloadStores();
    toast({ text: `Upgraded the ${noun}.` });
  };
  return (
    <ConfirmDialog
      title={`Upgrade ${storeTitle(store)}`}
      verb="Upgrade"
      isReady={isEverybodyReady(plan) || isAccepted}
      onConfirm={upgrade}
      onClose={onClose}
    >
      <p>Turns on newer features, which every member's software must then support. This cannot be undone.</p>
      <UpgradePlan plan={plan} isAccepted={isAccepted} onAccept={setAccepted} />
    </ConfirmDialog>
  );
}
