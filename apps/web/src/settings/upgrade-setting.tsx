/** Offers to turn on newer features of a store, and first shows whom that affects. */
import { useState, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { reloadStores } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { ConfirmDialog } from "../parts/confirm-dialog.tsx";
import { LoadingUntil } from "../parts/loading.tsx";
import { Problem } from "../parts/notice.tsx";
import { toast } from "../parts/toast.ts";
import { storeTitle } from "../stores/store-tree.ts";
import { useOpenNoun } from "../stores/use-open-noun.ts";
import { Setting } from "./setting.tsx";
import { isEverybodyReady, UpgradePlan, useUpgradePlan } from "./upgrade-plan.tsx";

export function UpgradeSetting({ store }: { readonly store: daemon.Store }): ReactNode {
  const noun = useOpenNoun();
  const [isOpen, setOpen] = useState(false);
  const query = useUpgradePlan(toHex(store.id));
  const { data: plan, error } = query;
  const isNeeded = plan !== undefined && (plan.schemaTo > plan.schemaFrom || plan.levelTo > plan.levelFrom);
  const help = isNeeded
    ? "Newer features are off, so that members with older software can keep up."
    : `The ${noun} uses everything that this device supports.`;
  return (
    <Setting
      name="Upgrade"
      help={plan && help}
      actions={isNeeded ? <Button onClick={() => setOpen(true)}>Upgrade</Button> : null}
    >
      <LoadingUntil what="the upgrades" queries={[query]} />
      {plan === undefined ? <Problem error={error} /> : null}
      {isOpen && plan !== undefined ? (
        <UpgradeDialog store={store} plan={plan} onClose={() => setOpen(false)} />
      ) : null}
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
