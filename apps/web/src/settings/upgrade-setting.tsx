/** Offers to turn on newer features of a store, and first shows whom that affects. */
import { useQuery } from "@tanstack/react-query";
import { useState, type ReactNode } from "react";
import { daemon } from "@lattice/proto";
import { lattice } from "../connection/lattice.ts";
import { keys, reloadStores } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { CheckField } from "../inputs/check-field.tsx";
import { ConfirmDialog } from "../parts/confirm-dialog.tsx";
import { Problem } from "../parts/notice.tsx";
import { toast } from "../parts/toast.ts";
import { UserText } from "../parts/user-text.tsx";
import { storeTitle } from "../stores/store-tree.ts";
import { shortHex, toHex } from "../text/hex.ts";
import { Setting } from "./setting.tsx";

const POLL_MS = 5_000;
const { MemberReadiness_Readiness: Readiness } = daemon;

const READINESS: Readonly<Record<daemon.MemberReadiness_Readiness, string>> = {
  [Readiness.READY]: "is ready",
  [Readiness.WAITING]: "will show old values until it is updated",
  [Readiness.UNSPECIFIED]: "may need an update; it has not connected since this device was updated",
};

export function UpgradeSetting({ store }: { readonly store: daemon.Store }): ReactNode {
  const id = toHex(store.id);
  const [isOpen, setOpen] = useState(false);
  const { data: plan, error } = useQuery({
    queryKey: [...keys.store(id), "upgrade"],
    queryFn: ({ signal }) => lattice.store.upgrade({ store: id, dryRun: true }, { signal }),
    refetchInterval: POLL_MS,
  });
  const isNeeded = plan !== undefined && (plan.schemaTo > plan.schemaFrom || plan.levelTo > plan.levelFrom);
  const help = isNeeded
    ? "Newer features are off, so that members with older software can keep up."
    : "The store uses everything that this device supports.";
  return (
    <Setting
      name="Upgrade"
      help={plan && help}
      actions={isNeeded ? <Button onClick={() => setOpen(true)}>Upgrade</Button> : null}
    >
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

function UpgradeDialog({ store, plan: { members }, onClose }: UpgradeDialogProps): ReactNode {
  const [isAccepted, setAccepted] = useState(false);
  const isEverybodyReady = members.every(({ readiness }) => readiness === Readiness.READY);
  const upgrade = async (): Promise<void> => {
    await lattice.store.upgrade({ store: toHex(store.id) });
    await reloadStores();
    toast({ text: "Upgraded the store." });
  };
  return (
    <ConfirmDialog
      title={`Upgrade ${storeTitle(store)}`}
      verb="Upgrade"
      isReady={isEverybodyReady || isAccepted}
      onConfirm={upgrade}
      onClose={onClose}
    >
      <p>Turns on newer features, which every member's software must then support. This cannot be undone.</p>
      {members.length === 0 ? (
        <p className="muted">The store has no other members.</p>
      ) : (
        <ul className="plain-list" aria-label="Members">
          {members.map(({ peer, name, readiness }) => (
            <li key={toHex(peer)} className={readiness === Readiness.READY ? undefined : "worry"}>
              <strong>
                <UserText text={name || shortHex(peer)} />
              </strong>{" "}
              {READINESS[readiness]}.
            </li>
          ))}
        </ul>
      )}
      {isEverybodyReady ? null : (
        <CheckField isChecked={isAccepted} onChange={setAccepted}>
          Upgrade even if some members must update first
        </CheckField>
      )}
    </ConfirmDialog>
  );
}
