/** Creates an invite with a role and a lifetime, and shows its token as text and QR code. */
import { useMutation } from "@tanstack/react-query";
import { useState, type FormEvent, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { lattice } from "../connection/lattice.ts";
import { keys } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import { CopyButton } from "../parts/copy-button.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { Problem } from "../parts/notice.tsx";
import { SelectField } from "../parts/select-field.tsx";
import { useStoreAccess } from "../stores/store-access.ts";
import { timeText } from "../text/times.ts";
import { QrCode } from "./qr-code.tsx";
import { rolesUpTo } from "./roles.ts";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

const PERIODS = [
  { value: String(HOUR_MS), label: "an hour" },
  { value: String(DAY_MS), label: "a day" },
  { value: String(7 * DAY_MS), label: "a week" },
  { value: String(30 * DAY_MS), label: "30 days" },
] as const;

interface InviteDialogProps {
  readonly id: string;
  readonly title: string;
  readonly onClose: () => void;
}

export function InviteDialog({ id, title, onClose }: InviteDialogProps): ReactNode {
  const [role, setRole] = useState<string>("writer");
  const access = useStoreAccess(id);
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
    <Dialog title={`Invite to ${title}`} onClose={onClose}>
      {invite.data === undefined ? (
        <form onSubmit={onSubmit}>
          <SelectField label="Role" value={role} options={rolesUpTo(access.role)} onChange={setRole} />
          <SelectField
            label="Expires after"
            value={period}
            options={PERIODS}
            onChange={setPeriod}
            help="One node can use it once. You can withdraw it until then."
          />
          <Problem what="Could not create the invite" error={invite.error} />
          <div className="form-end">
            <button type="button" className="button" onClick={onClose}>
              Cancel
            </button>
            <button type="submit" className="button button-primary" disabled={invite.isPending}>
              {invite.isPending ? "Inviting…" : "Create the invite"}
            </button>
          </div>
        </form>
      ) : (
        <MadeInvite invite={invite.data} onClose={onClose} />
      )}
    </Dialog>
  );
}

function MadeInvite({
  invite,
  onClose,
}: {
  readonly invite: daemon.InviteReply;
  readonly onClose: () => void;
}): ReactNode {
  return (
    <div className="made-invite">
      <QrCode text={invite.token} label="QR code of the invite" />
      <div className="field">
        <label htmlFor="invite-token">Invite</label>
        <textarea
          id="invite-token"
          className="mono"
          rows={5}
          readOnly
          value={invite.token}
          onFocus={(event) => event.target.select()}
        />
        <p className="field-help">
          Anyone who has it can join until {timeText(Number(invite.expiresMs))}, so treat it like a password.
          It is shown only once.
          {invite.local ? " It works only within this network, because no member has a public address." : ""}
        </p>
      </div>
      <div className="form-end">
        <CopyButton text={invite.token} what="the token" withText />
        <button type="button" className="button button-primary" onClick={onClose}>
          Done
        </button>
      </div>
    </div>
  );
}
