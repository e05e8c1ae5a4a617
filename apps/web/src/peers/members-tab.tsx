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
import { toHex } from "../text/hex.ts";
import { InviteDialog } from "./invite-dialog.tsx";
import { LinkDialog } from "./link-dialog.tsx";
import { WhyDialog } from "./why-dialog.tsx";

export function MembersTab({ id, title }: { readonly id: string; readonly title: string }): ReactNode {
  const [isInviting, setIsInviting] = useState(false);
  const [isLinking, setIsLinking] = useState(false);
  const [checked, setChecked] = useState<daemon.Peer>();
  return (
    <div className="stack">
      <div className="section-head">
        <h2>Members</h2>
        <div className="page-actions">
          <button type="button" className="button" onClick={() => setIsLinking(true)}>
            Link for members
          </button>
          <button type="button" className="button button-primary" onClick={() => setIsInviting(true)}>
            <Icon name="plus" /> Invite
          </button>
        </div>
      </div>
      <Members id={id} onCheck={setChecked} />
      <div className="section-head">
        <h2>Invites</h2>
      </div>
      <Invites id={id} />
      {checked === undefined ? null : (
        <WhyDialog id={id} peer={checked} onClose={() => setChecked(undefined)} />
      )}
      {isLinking ? <LinkDialog id={id} onClose={() => setIsLinking(false)} /> : null}
      {isInviting ? <InviteDialog id={id} title={title} onClose={() => setIsInviting(false)} /> : null}
    </div>
  );
}

function Members({
  id,
  onCheck,
}: {
  readonly id: string;
  readonly onCheck: (peer: daemon.Peer) => void;
}): ReactNode {
  const { data: peers, error, refetch } = usePeers(id);
  if (peers === undefined) {
    return error === null ? (
      <Loading what="the members" />
    ) : (
      <Problem error={error} onRetry={() => void refetch()} />
    );
  }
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
                <Ago ms={Number(peer.sinceMs)} />
                <p className="field-help">{peer.by === "" ? "creator" : `by ${peer.by}`}</p>
              </td>
              <td>{peer.software}</td>
              <td className="row-actions">
                {peer.self ? null : (
                  <button type="button" className="button" onClick={() => onCheck(peer)}>
                    Check
                  </button>
                )}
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
        {invite.state === "open" ? (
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
