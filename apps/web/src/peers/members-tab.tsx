/** Shows the members of a store, whether they are connected, what they hold, and the invites. */
import { useMutation } from "@tanstack/react-query";
import { useState, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { lattice } from "../connection/lattice.ts";
import { keys, useInvites, useMemberNames, usePeers } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import { ConfirmButton } from "../parts/confirm-button.tsx";
import { Icon } from "../parts/icon.tsx";
import { Identity } from "../parts/identity.tsx";
import { Empty, Loading } from "../parts/loading.tsx";
import { Problem } from "../parts/notice.tsx";
import { Ago } from "../parts/time.tsx";
import { useStoreAccess } from "../stores/store-access.ts";
import { storeTitle } from "../stores/store-tree.ts";
import { toHex } from "../text/hex.ts";
import { FormerMembers } from "./former-members.tsx";
import { InviteDialog } from "./invite-dialog.tsx";
import { LeaveDialog } from "./leave-dialog.tsx";
import { LinkDialog } from "./link-dialog.tsx";
import { RoleDialog } from "./role-dialog.tsx";
import { isAtLeast, isOnlyOwner } from "./roles.ts";
import { WhyDialog } from "./why-dialog.tsx";

type OpenDialog =
  | { readonly kind: "invite" | "link" | "leave" }
  | { readonly kind: "check" | "role" | "revoke"; readonly peer: daemon.Peer };

const ACTION_LABELS = { check: "Check", role: "Change role", revoke: "Revoke" } as const;

export function MembersTab({ id, store }: { readonly id: string; readonly store: daemon.Store }): ReactNode {
  const [dialog, setDialog] = useState<OpenDialog>();
  const { role, isAdmin } = useStoreAccess(id);
  const isRoot = store.parentId.length === 0;
  return (
    <div className="stack members-tab">
      <div className="section-head">
        <h2>Members</h2>
        <div className="page-actions">
          {isRoot && role !== "" ? (
            <button type="button" className="button" onClick={() => setDialog({ kind: "leave" })}>
              Leave
            </button>
          ) : null}
          <button type="button" className="button" onClick={() => setDialog({ kind: "link" })}>
            Link for members
          </button>
          {isAdmin ? (
            <button
              type="button"
              className="button button-primary"
              onClick={() => setDialog({ kind: "invite" })}
            >
              <Icon name="plus" /> Invite
            </button>
          ) : null}
        </div>
      </div>
      {isRoot ? null : (
        <p className="muted">A child store has the same members as its root. Changes apply to both.</p>
      )}
      <Members id={id} onOpen={setDialog} />
      <FormerMembers id={id} />
      <div className="section-head">
        <h2>Invites</h2>
      </div>
      <Invites id={id} />
      {dialog === undefined ? null : (
        <MembersDialog
          dialog={dialog}
          id={id}
          title={storeTitle(store)}
          onClose={() => setDialog(undefined)}
        />
      )}
    </div>
  );
}

interface MembersDialogProps {
  readonly dialog: OpenDialog;
  readonly id: string;
  readonly title: string;
  readonly onClose: () => void;
}

function MembersDialog({ dialog, id, title, onClose }: MembersDialogProps): ReactNode {
  switch (dialog.kind) {
    case "invite":
      return <InviteDialog id={id} title={title} onClose={onClose} />;
    case "link":
      return <LinkDialog id={id} onClose={onClose} />;
    case "leave":
      return <LeaveDialog id={id} title={title} onClose={onClose} />;
    case "check":
      return <WhyDialog id={id} peer={dialog.peer} onClose={onClose} />;
    case "role":
    case "revoke":
      return (
        <RoleDialog id={id} peer={dialog.peer} isRevocation={dialog.kind === "revoke"} onClose={onClose} />
      );
  }
}

function Members({
  id,
  onOpen,
}: {
  readonly id: string;
  readonly onOpen: (dialog: OpenDialog) => void;
}): ReactNode {
  const { role } = useStoreAccess(id);
  const { data: peers, error, refetch } = usePeers(id);
  if (peers === undefined) {
    return error === null ? (
      <Loading what="the members" />
    ) : (
      <Problem error={error} onRetry={() => void refetch()} />
    );
  }
  const mayStepDown = isAtLeast(role, "writer") && !isOnlyOwner(peers);
  const actionsOf = (peer: daemon.Peer): readonly (keyof typeof ACTION_LABELS)[] => {
    if (peer.self) return mayStepDown ? ["role"] : [];
    return peer.outranked && role !== "" ? ["check", "role", "revoke"] : ["check"];
  };
  return (
    <div className="table-scroll" tabIndex={0} role="region" aria-label="Members">
      <table className="table members">
        <thead>
          <tr>
            <th scope="col">Member</th>
            <th scope="col">Role</th>
            <th scope="col">Connection</th>
            <th scope="col">Copy</th>
            <th scope="col">Seen</th>
            <th scope="col">Since</th>
            <th scope="col">Software</th>
            <th scope="col">
              <span className="hidden-text">Actions</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {peers.map((peer) => (
            <tr key={toHex(peer.peer)}>
              <th scope="row">
                <Identity publicKey={peer.peer} name={peer.name} isSelf={peer.self} />
                {peer.forkCount === 0 ? null : <span className="badge badge-bad">forked</span>}
              </th>
              <td>{peer.role}</td>
              <td>
                <span className={peer.live ? "lamp lamp-on" : "lamp lamp-off"} aria-hidden="true" />{" "}
                {peer.self ? "this node" : peer.route}
                {peer.problem === undefined ? null : <p className="field-help">{peer.problem.text}</p>}
                {peer.relayed === "" ? null : <p className="field-help">relayed today: {peer.relayed}</p>}
                {peer.addresses.length === 0 ? null : (
                  <details className="addresses">
                    <summary>Addresses</summary>
                    {peer.addresses.map((address) => (
                      <code key={address}>{address}</code>
                    ))}
                  </details>
                )}
              </td>
              <td>{peer.copy}</td>
              <td>{peer.self ? "" : <Ago ms={Number(peer.seenMs)} />}</td>
              <td>
                <Ago ms={Number(peer.sinceMs)} isPast />
                <p className="field-help">{peer.by === "" ? "creator" : `by ${peer.by}`}</p>
              </td>
              <td>{peer.software}</td>
              <td className="row-actions">
                <div className="member-actions">
                  {actionsOf(peer).map((kind) => (
                    <button
                      key={kind}
                      type="button"
                      className="button"
                      onClick={() => onOpen({ kind, peer })}
                    >
                      {ACTION_LABELS[kind]}
                    </button>
                  ))}
                </div>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Invites({ id }: { readonly id: string }): ReactNode {
  const { data: invites, error, refetch } = useInvites(id);
  const names = useMemberNames(id);
  const nameOf = (key: Uint8Array): string | undefined => names.get(toHex(key));
  if (invites === undefined) {
    return error === null ? (
      <Loading what="the invites" />
    ) : (
      <Problem error={error} onRetry={() => void refetch()} />
    );
  }
  if (invites.length === 0) return <Empty>Nobody has been invited yet.</Empty>;
  return (
    <div className="table-scroll" tabIndex={0} role="region" aria-label="Invites">
      <table className="table">
        <thead>
          <tr>
            <th scope="col">Invite</th>
            <th scope="col">State</th>
            <th scope="col">Role</th>
            <th scope="col">Expires</th>
            <th scope="col">By</th>
            <th scope="col">Used by</th>
            <th scope="col">
              <span className="hidden-text">Actions</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {invites.map((invite) => (
            <InviteRow key={toHex(invite.invite)} id={id} invite={invite} nameOf={nameOf} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

interface InviteRowProps {
  readonly id: string;
  readonly invite: daemon.InviteInfo;
  readonly nameOf: (key: Uint8Array) => string | undefined;
}

function InviteRow({ id, invite, nameOf }: InviteRowProps): ReactNode {
  const { isAdmin } = useStoreAccess(id);
  const uninvite = useMutation({
    mutationFn: () => lattice.store.uninvite({ store: id, invite: toHex(invite.invite) }),
    onSettled: () => queryClient.invalidateQueries({ queryKey: keys.invites(id) }),
  });
  return (
    <tr>
      <th scope="row">
        <code>{toHex(invite.invite).slice(0, 8)}</code>
      </th>
      <td>
        <span className={`badge badge-${invite.state === "open" ? "good" : "plain"}`}>{invite.state}</span>
      </td>
      <td>{invite.role}</td>
      <td>
        <Ago ms={Number(invite.expiresMs)} />
      </td>
      <td>
        <Identity publicKey={invite.inviter} name={nameOf(invite.inviter)} />
      </td>
      <td>
        {invite.usedBy.length === 0 ? null : (
          <Identity publicKey={invite.usedBy} name={nameOf(invite.usedBy)} />
        )}
      </td>
      <td className="row-actions">
        {invite.state === "open" && isAdmin ? (
          <ConfirmButton
            question="Withdraw it?"
            verb="Withdraw"
            disabled={uninvite.isPending}
            onConfirm={() => uninvite.mutate()}
          >
            Withdraw
          </ConfirmButton>
        ) : null}
        <Problem error={uninvite.error} />
      </td>
    </tr>
  );
}
