/** Lets this node leave a root store, unless it is the only owner. */
import type { ReactNode } from "react";
import { lattice } from "../connection/lattice.ts";
import { reloadStores, useIsOnlyOwner } from "../data/queries.ts";
import { ConfirmDialog } from "../parts/confirm-dialog.tsx";
import { Notice } from "../parts/notice.tsx";
import { useOpenNoun } from "../stores/use-open-noun.ts";
import { ForceField } from "./cut-fields.tsx";
import { useForce } from "./use-force.ts";

export interface LeaveDialogProps {
  readonly id: string;
  readonly title: string;
  readonly onClose: () => void;
}

export function LeaveDialog({ id, title, onClose }: LeaveDialogProps): ReactNode {
  const noun = useOpenNoun();
  const isNeeded = useIsOnlyOwner(id);
  const force = useForce();
  return (
    <ConfirmDialog
      title={`Leave ${title}`}
      verb="Leave"
      isDangerous
      isReady={!isNeeded}
      onConfirm={() =>
        lattice.store.leave({ store: id, force: force.isOn }).then(reloadStores, force.noteRefusal)
      }
      onClose={onClose}
    >
      <p>
        This device sends its last writes, and then stops syncing the {noun} and its child stores. It deletes
        its copy after 30 days, unless some writes exist only here. Only an admin can let it back in.
      </p>
      {isNeeded ? (
        <Notice kind="warning">
          This device is the only owner. Make another member an owner first, or destroy the {noun} under
          Settings.
        </Notice>
      ) : null}
      <ForceField force={force} />
    </ConfirmDialog>
  );
}
