/** Shows who lacks what, the people with their devices and actions, the open invites and the former members. */
import { useState, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { IS_INSPECTOR } from "../connection/inspector.ts";
import { useKeeperPeers, usePeers, usePeople, useStores, useStoreStatus } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { Loading } from "../parts/loading.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { AddDeviceDialog } from "../people/add-device-dialog.tsx";
import { HandOverDialog } from "../people/hand-over-dialog.tsx";
import { PeopleList, type MemberAction } from "../people/people-list.tsx";
import type { Person } from "../people/people.ts";
import { RemoveDeviceDialog } from "../people/remove-device-dialog.tsx";
import { navigate } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { accessOf } from "../stores/store-access.ts";
import { rootOf, storeTitle } from "../stores/store-tree.ts";
import { sentence } from "../text/sentence.ts";
import { FormerMembers } from "./former-members.tsx";
import { LeaveDialog } from "./leave-dialog.tsx";
import { LinkDialog } from "./link-dialog.tsx";
import { MembersLead } from "./members-lead.tsx";
import { OpenInvites } from "./open-invites.tsx";
import { RoleDialog } from "./role-dialog.tsx";
import { standingsOf } from "./standing.ts";
import { WhyDialog } from "./why-dialog.tsx";
import "./members.css";

type OpenDialog =
  | { readonly kind: "link" | "add-device" }
  | { readonly kind: Exclude<MemberAction, "why">; readonly peer: daemon.Peer; readonly person: Person };

interface MembersTabProps {
  readonly id: string;
  readonly store: daemon.Store;
  /** The key in hex of the member whose "Why?" is open. */
  readonly item: string | undefined;
}

export function MembersTab({ id, store, item }: MembersTabProps): ReactNode {
  const [dialog, setDialog] = useState<OpenDialog>();
  const peers = usePeers(id);
  const people = usePeople(id);
  const keepers = useKeeperPeers(id);
  const status = useStoreStatus(id);
  const root = rootOf(useStores().data ?? [], id) ?? store;
  const error = peers.error ?? status.error;
  if (peers.data === undefined || status.data === undefined) {
    if (error === null) return <Loading what="the members" />;
    return <Problem error={error} onRetry={() => void Promise.all([peers.refetch(), status.refetch()])} />;
  }
  const { role } = accessOf(status.data);
  const isMember = role !== "";
  const isRoot = store.parentId.length === 0;
  const standings = standingsOf([...peers.data, ...keepers], status.data.receipts);
  const why = (peer: daemon.Peer): void => navigate(storePath(id, "members", toHex(peer.peer)));
  const close = (): void => setDialog(undefined);
  return (
    <div className="stack members-tab">
      <MembersLead
        id={id}
        status={status.data}
        standings={standings}
        isStale={error !== null}
        onWhy={why}
        onAddDevice={() => setDialog({ kind: "add-device" })}
      />
      {status.data.warnings.map((text) => (
        <Notice key={text} kind="warning">
          {sentence(text)}
        </Notice>
      ))}
      <PeopleList
        people={people}
        standings={standings.filter(({ peer }) => !keepers.includes(peer))}
        isKnown={isMember && error === null}
        role={role}
        isRoot={isRoot}
        onAction={(kind, peer, person) => (kind === "why" ? why(peer) : setDialog({ kind, peer, person }))}
      />
      {isRoot ? null : (
        <p className="muted">A child store has the same members as its root. Changes apply to both.</p>
      )}
      <OpenInvites id={id} />
      <FormerMembers id={id} />
      {isMember && standings.length > 0 && !IS_INSPECTOR ? (
        <p className="members-foot muted">
          Has a member lost its disk, or all devices?
          <Button onClick={() => setDialog({ kind: "link" })}>Link for returning members</Button>
        </p>
      ) : null}
      {dialog?.kind === "link" ? <LinkDialog id={id} onClose={close} /> : null}
      {dialog?.kind === "leave" ? <LeaveDialog id={id} title={storeTitle(store)} onClose={close} /> : null}
      {dialog?.kind === "role" || dialog?.kind === "remove" ? (
        <RoleDialog
          id={id}
          peer={dialog.peer}
          person={dialog.person}
          isRevocation={dialog.kind === "remove"}
          onClose={close}
        />
      ) : null}
      {dialog?.kind === "add-device" ? (
        <AddDeviceDialog
          id={toHex(root.id)}
          title={storeTitle(root)}
          person={peers.data.find(({ self }) => self)?.person}
          onClose={close}
        />
      ) : null}
      {dialog?.kind === "remove-device" ? (
        <RemoveDeviceDialog id={id} peer={dialog.peer} person={dialog.person} onClose={close} />
      ) : null}
      {dialog?.kind === "hand-over" ? (
        <HandOverDialog id={id} peer={dialog.peer} person={dialog.person} onClose={close} />
      ) : null}
      {item === undefined ? null : (
        <WhyDialog
          key={item}
          id={id}
          member={item}
          standings={standings}
          onClose={() => navigate(storePath(id, "members"), { replace: true })}
        />
      )}
    </div>
  );
}
