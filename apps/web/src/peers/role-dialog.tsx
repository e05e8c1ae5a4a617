/** Changes or revokes the role of a member. It shows the node's dry run before anything is written. */
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { useState, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { lattice } from "../connection/lattice.ts";
import { keys, reloadStores, usePeers } from "../data/queries.ts";
import { CheckField } from "../inputs/check-field.tsx";
import { ConfirmDialog } from "../parts/confirm-dialog.tsx";
import { Loading } from "../parts/loading.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { SelectField } from "../inputs/select-field.tsx";
import { TextField } from "../inputs/text-field.tsx";
import { toast } from "../parts/toast.ts";
import { useStoreAccess } from "../stores/store-access.ts";
import { toHex } from "../text/hex.ts";
import { CutPreview } from "./cut-preview.tsx";
import { shownText } from "../text/shown-text.ts";
import { memberName } from "./member-name.ts";
import { isAtLeast, rolesUpTo } from "./roles.ts";

/** The member can still write while the dialog is open. */
const PREVIEW_POLL_MS = 3_000;

export interface RoleDialogProps {
  readonly id: string;
  readonly peer: daemon.Peer;
  /** Removes the member, instead of asking for a role. */
  readonly isRevocation: boolean;
  readonly onClose: () => void;
}

export function RoleDialog({ id, peer: opened, isRevocation, onClose }: RoleDialogProps): ReactNode {
  // Whether a change cuts writes depends on the role that the member has now.
  const peer = usePeers(id).data?.find((each) => toHex(each.peer) === toHex(opened.peer)) ?? opened;
  const access = useStoreAccess(id);
  const [chosen, setRole] = useState(isRevocation ? "" : undefined);
  const role = chosen ?? peer.role;
  const [since, setSince] = useState<string>();
  const [keepAdmitted, setKeepAdmitted] = useState(false);
  const [force, setForce] = useState(false);
  const isLower = !isAtLeast(role, peer.role);
  const hasCut = isLower && !peer.self;
  const sinceMs = hasCut && since !== undefined ? msOf(since) : 0;
  const send = (dryRun: boolean): Promise<daemon.RoleReply> => {
    const request = {
      store: id,
      member: toHex(peer.peer),
      sinceMs: BigInt(sinceMs ?? 0),
      keepAdmitted,
      dryRun,
    };
    return isRevocation
      ? lattice.store.revoke({ ...request, force })
      : lattice.store.setRole({ ...request, role });
  };
  const preview = useQuery({
    queryKey: [...keys.store(id), "dry run", toHex(peer.peer), role, sinceMs],
    queryFn: () => send(true),
    enabled: hasCut && sinceMs !== undefined,
    refetchInterval: PREVIEW_POLL_MS,
    placeholderData: keepPreviousData,
    gcTime: 0,
  });
  const isPreviewed = preview.isSuccess && !preview.isPlaceholderData;
  const name = memberName(peer);
  const confirm = async (): Promise<void> => {
    await send(false);
    await reloadStores();
    toast({ text: isRevocation ? `Removed ${name}.` : `Changed the role of ${name} to ${role}.` });
  };
  return (
    <ConfirmDialog
      title={isRevocation ? `Remove ${name}` : `Change the role of ${peer.self ? "this device" : name}`}
      verb={isRevocation ? "Remove" : "Change the role"}
      isDangerous={isLower}
      isReady={role !== peer.role && (!hasCut || isPreviewed)}
      onConfirm={confirm}
      onClose={onClose}
    >
      {isRevocation ? (
        <p>
          This member stops syncing this store and all stores with the same root. It keeps the data that it
          has.
        </p>
      ) : (
        <SelectField label="Role" value={role} options={rolesUpTo(access.role)} onChange={setRole} />
      )}
      {peer.role === opened.role || peer.role === role ? null : (
        <Notice kind="warning">
          Somebody has just changed this role from {opened.role} to {peer.role}.
        </Notice>
      )}
      {isLower && peer.self ? (
        <Notice kind="warning">Only another member can raise your role again.</Notice>
      ) : null}
      {hasCut ? (
        <>
          <SinceField since={since} onChange={setSince} />
          <Problem what="Could not check what would happen" error={preview.error} />
          {preview.isLoading ? <Loading what="what would happen" /> : null}
          {preview.data === undefined ? null : (
            <CutPreview reply={preview.data} keepAdmitted={keepAdmitted} onKeepAdmitted={setKeepAdmitted} />
          )}
          <AtRisk texts={preview.data?.atRisk ?? []} force={force} onForce={setForce} />
        </>
      ) : null}
    </ConfirmDialog>
  );
}

interface AtRiskProps {
  readonly texts: readonly string[];
  readonly force: boolean;
  readonly onForce: (force: boolean) => void;
}

function AtRisk({ texts, force, onForce }: AtRiskProps): ReactNode {
  if (texts.length === 0) return null;
  return (
    <>
      <Notice kind="warning">
        Only this member may hold {shownText(texts.join(", "))}. This device fetches that first.
      </Notice>
      <CheckField isChecked={force} onChange={onForce}>
        Remove at once, even if the team loses that
      </CheckField>
    </>
  );
}

interface SinceFieldProps {
  /** Local time as the input has it. Undefined if no earlier writes are cut. */
  readonly since: string | undefined;
  readonly onChange: (since: string | undefined) => void;
}

function SinceField({ since, onChange }: SinceFieldProps): ReactNode {
  return (
    <>
      <CheckField isChecked={since !== undefined} onChange={(isOn) => onChange(isOn ? "" : undefined)}>
        Also discard earlier changes, for example after a theft
      </CheckField>
      {since === undefined ? null : (
        <TextField
          label="Discard changes since"
          type="datetime-local"
          step={1}
          value={since}
          onChange={onChange}
          help="In your local time. An author can backdate its changes, so check Activity afterwards."
          mistake={
            since !== "" && msOf(since) === undefined ? "enter a time in the past, after 1970" : undefined
          }
        />
      )}
    </>
  );
}

/** Undefined unless the time is complete and in the past. The node would read 0 as no time. */
function msOf(localTime: string): number | undefined {
  const ms = new Date(localTime).getTime();
  return ms > 0 && ms <= Date.now() ? ms : undefined;
}
