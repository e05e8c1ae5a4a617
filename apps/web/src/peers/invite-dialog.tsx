/** Creates an invite with a role and a lifetime. */
import { DAY_MS, HOUR_MS } from "@lattice/model/internal/time-units";
import { useMutation } from "@tanstack/react-query";
import { useState, type FormEvent, type ReactNode } from "react";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { keys, useStores } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import { Button } from "../parts/button.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { Problem } from "../parts/notice.tsx";
import { SelectField } from "../inputs/select-field.tsx";
import { useStoreAccess } from "../stores/store-access.ts";
import { rootOf, storeTitle } from "../stores/store-tree.ts";
import { MadeInvite } from "./made-invite.tsx";
import { rolesUpTo } from "./roles.ts";
import "./members.css";

const PERIODS = [
  { value: String(HOUR_MS), label: "an hour" },
  { value: String(DAY_MS), label: "a day" },
  { value: String(7 * DAY_MS), label: "a week" },
  { value: String(30 * DAY_MS), label: "30 days" },
] as const;

interface InviteDialogProps {
  readonly id: string;
  readonly onClose: () => void;
}

export function InviteDialog({ id: opened, onClose }: InviteDialogProps): ReactNode {
  const root = rootOf(useStores().data ?? [], opened);
  const id = root === undefined ? opened : toHex(root.id);
  const [role, setRole] = useState<string>("writer");
  const access = useStoreAccess(opened);
  const [period, setPeriod] = useState<string>(PERIODS[2].value);
  const invite = useMutation({
    mutationFn: () => lattice.store.invite({ store: id, role, expiresInMs: BigInt(period) }),
    onSettled: () => queryClient.invalidateQueries({ queryKey: keys.invites(id) }),
  });
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    invite.mutate();
  };
  return (
    <Dialog
      title={`Invite to ${root === undefined ? "this store" : storeTitle(root)}`}
      onClose={onClose}
      wide={invite.isSuccess}
    >
      {invite.data === undefined ? (
        <form onSubmit={onSubmit} onInput={() => invite.isError && invite.reset()}>
          {id === opened ? null : (
            <p>A child store has the members of its root, so the invite is for both.</p>
          )}
          <SelectField label="Role" value={role} options={rolesUpTo(access.role)} onChange={setRole} />
          <SelectField
            label="Expires after"
            value={period}
            options={PERIODS}
            onChange={setPeriod}
            help="One person can use it once. For a device of your own, choose Add a device instead."
          />
          <Problem what="Could not create the invite" error={invite.error} />
          <div className="form-end">
            <Button onClick={onClose}>Cancel</Button>
            <Button type="submit" variant="primary" isBusy={invite.isPending}>
              {invite.isPending ? "Inviting…" : "Create the invite"}
            </Button>
          </div>
        </form>
      ) : (
        <MadeInvite id={id} invite={invite.data} onClose={onClose} />
      )}
    </Dialog>
  );
}
