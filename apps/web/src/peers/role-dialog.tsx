/** Changes or revokes the role of a person. It shows the node's dry run before anything is written. */
import { useState, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { reloadStores, usePeers } from "../data/queries.ts";
import { ConfirmDialog } from "../parts/confirm-dialog.tsx";
import { Notice } from "../parts/notice.tsx";
import { SelectField } from "../inputs/select-field.tsx";
import { toastDone } from "../parts/toast.ts";
import type { Person } from "../people/people.ts";
import { usePreview } from "../people/use-preview.tsx";
import { useForce } from "./use-force.ts";
import { useStoreAccess } from "../stores/store-access.ts";
import { useOpenNoun } from "../stores/use-open-noun.ts";
import { shownText } from "../text/shown-text.ts";
import { AtRisk, SinceField, sinceMsOf } from "./cut-fields.tsx";
import { CutPreview, Warnings } from "./cut-preview.tsx";
import { memberName } from "./member-name.ts";
import { isAtLeast, rolesUpTo } from "./roles.ts";

export interface RoleDialogProps {
  readonly id: string;
  /** The device of the person that has the highest role. */
  readonly peer: daemon.Peer;
  readonly person: Person;
  /** Removes the member, instead of asking for a role. */
  readonly isRevocation: boolean;
  readonly onClose: () => void;
}

export function RoleDialog({ id, peer: opened, person, isRevocation, onClose }: RoleDialogProps): ReactNode {
  const noun = useOpenNoun();
  // Whether a change cuts writes depends on the role that the member has now.
  const peer = usePeers(id).data?.find((each) => toHex(each.peer) === toHex(opened.peer)) ?? opened;
  const access = useStoreAccess(id);
  const [chosen, setRole] = useState(isRevocation ? "" : undefined);
  const role = chosen ?? peer.role;
  const [since, setSince] = useState<string>();
  const [keepAdmitted, setKeepAdmitted] = useState(false);
  const force = useForce();
  const isLower = !isAtLeast(role, peer.role);
  const hasCut = isLower && !peer.self;
  const sinceMs = hasCut ? sinceMsOf(since) : 0;
  const send = (dryRun: boolean, phrase: string | undefined): Promise<daemon.RoleReply> => {
    const request = {
      store: id,
      member: toHex(peer.peer),
      sinceMs: BigInt(sinceMs ?? 0),
      keepAdmitted,
      // The dialog shows who would go, so its button confirms that.
      evictAdmitted: dryRun || reply?.admitted.some(({ cut }) => cut) === true,
      dryRun,
      phrase,
    };
    return isRevocation
      ? lattice.store.revoke({ ...request, force: force.isOn })
      : lattice.store.setRole({ ...request, role });
  };
  // Any change of a person can need the phrase, and concerns several devices.
  const hasPreview = hasCut || (peer.person !== undefined && role !== peer.role);
  const { reply, isCurrent, phrase, status } = usePreview({
    id,
    inputs: [toHex(peer.peer), role, sinceMs],
    isEnabled: hasPreview && sinceMs !== undefined,
    dryRun: (given) => send(true, given),
    whyPhrase: "This device does not rank high enough for this change.",
  });
  const name = memberName(person);
  const whose = peer.self && peer.person === undefined ? "this device" : name;
  const confirm = async (): Promise<void> => {
    const done = await (isRevocation ? send(false, phrase).catch(force.noteRefusal) : send(false, phrase));
    await reloadStores();
    toastDone(isRevocation ? `Removed ${name}.` : `Changed the role of ${name} to ${role}.`, done);
  };
  return (
    <ConfirmDialog
      title={isRevocation ? `Remove ${name}` : `Change the role of ${whose}`}
      verb={isRevocation ? "Remove" : "Change the role"}
      isDangerous={isLower}
      isReady={role !== peer.role && (!hasPreview || isCurrent)}
      onConfirm={confirm}
      onClose={onClose}
    >
      {isRevocation ? (
        <p>
          This member stops syncing this {noun} and all stores with the same root. It keeps the data that it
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
      {hasCut ? <SinceField since={since} onChange={setSince} /> : null}
      {hasPreview ? status : null}
      {hasPreview && reply !== undefined ? (
        <>
          {reply.devices.length > 1 ? <p>This applies to {shownText(reply.devices.join(", "))}.</p> : null}
          <Warnings reply={reply} />
        </>
      ) : null}
      {hasCut && reply !== undefined ? (
        <>
          <CutPreview reply={reply} keepAdmitted={keepAdmitted} onKeepAdmitted={setKeepAdmitted} />
          <AtRisk texts={reply.atRisk} force={force} />
        </>
      ) : null}
    </ConfirmDialog>
  );
}
