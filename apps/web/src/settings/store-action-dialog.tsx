/** Asks before it archives, unarchives or destroys a store, or deletes this node's copy. */
import { useState, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { keys, reloadStores } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import { CheckField } from "../inputs/check-field.tsx";
import { ConfirmDialog } from "../parts/confirm-dialog.tsx";
import { TextField } from "../inputs/text-field.tsx";
import { navigate } from "../routing/navigation.tsx";
import { ACTION_TEXTS, type StoreAction } from "./store-actions.ts";
import { storeTitle } from "../stores/store-tree.ts";

interface DialogProps {
  readonly store: daemon.Store;
  readonly onClose: () => void;
}

export function StoreActionDialog({
  action,
  ...props
}: DialogProps & { readonly action: StoreAction }): ReactNode {
  return action === "delete" ? <DeleteDialog {...props} /> : <StatusDialog action={action} {...props} />;
}

function StatusDialog({
  action,
  store,
  onClose,
}: DialogProps & { readonly action: Exclude<StoreAction, "delete"> }): ReactNode {
  const id = toHex(store.id);
  const title = storeTitle(store);
  const { verb, effect } = ACTION_TEXTS[action];
  const [typed, setTyped] = useState("");
  const isFinal = action === "destroy";
  return (
    <ConfirmDialog
      title={`${verb} ${title}`}
      verb={verb}
      isDangerous={isFinal}
      isReady={!isFinal || typed.trim() === title.trim()}
      onConfirm={() => lattice.store[action]({ store: id }).then(reloadStores)}
      onClose={onClose}
    >
      <p>{effect}</p>
      {isFinal ? <TextField label={`Type "${title}" to confirm`} value={typed} onChange={setTyped} /> : null}
    </ConfirmDialog>
  );
}

function DeleteDialog({ store, onClose }: DialogProps): ReactNode {
  const [force, setForce] = useState(false);
  const { verb, effect } = ACTION_TEXTS.delete;
  const remove = async (): Promise<void> => {
    await lattice.store.delete({ store: toHex(store.id), force });
    navigate("/stores");
    await queryClient.invalidateQueries({ queryKey: keys.stores });
  };
  return (
    <ConfirmDialog
      title={`Delete this copy of ${storeTitle(store)}`}
      verb={verb}
      isDangerous
      onConfirm={remove}
      onClose={onClose}
    >
      <p>{effect}</p>
      <CheckField isChecked={force} onChange={setForce}>
        Delete it even if some writes or files exist only on this device
      </CheckField>
    </ConfirmDialog>
  );
}
