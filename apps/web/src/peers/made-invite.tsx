/** Shows a new invite: who can use it, what they do with it, and when they have joined. */
import { useQuery } from "@tanstack/react-query";
import { useEffect, useRef, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { equalBytes } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { reloadStores } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { CopyButton } from "../parts/copy-button.tsx";
import { Lead } from "../parts/lead.tsx";
import { Ago } from "../parts/time.tsx";
import { UserText } from "../parts/user-text.tsx";
import { Warnings } from "./cut-preview.tsx";
import { memberName } from "./member-name.ts";
import { QrCode } from "./qr-code.tsx";

const POLL_MS = 1_000;

interface MadeInviteProps {
  readonly id: string;
  readonly invite: daemon.InviteReply;
  /** It adds a device to the person of this node. */
  readonly isForDevice?: boolean;
  readonly onClose: () => void;
}

export function MadeInvite({ id, invite, isForDevice = false, onClose }: MadeInviteProps): ReactNode {
  const { state, joined } = useOutcome(id, invite.invite);
  const isOpen = state === "open";
  const noun = isForDevice ? "link" : "invite";
  const frame = useRef<HTMLDivElement>(null);
  // The first button is Copy while the invite is open, and Done afterwards.
  useEffect(() => frame.current?.querySelector("button")?.focus({ preventScroll: true }), [isOpen]);
  return (
    <div className="stack invite" ref={frame}>
      <div role="status">
        {isOpen ? (
          <Reach reach={invite.reach} />
        ) : joined === undefined ? (
          <Lead tone="warning" note="Nobody can use it now. Create another one.">
            The {noun} {state === "expired" ? "has expired" : "was withdrawn"}
          </Lead>
        ) : (
          <Lead tone="good" note={`The ${noun} is used up. The devices now sync by themselves.`}>
            <UserText text={memberName(joined)} clip /> has joined
          </Lead>
        )}
      </div>
      {isOpen ? <Warnings reply={invite} /> : null}
      {isOpen ? <InviteToShare invite={invite} isForDevice={isForDevice} /> : null}
      <div className="form-end">
        {isOpen ? <p className="invite-wait muted">Waiting for the other device…</p> : null}
        <Button variant={isOpen ? undefined : "primary"} onClick={onClose}>
          Done
        </Button>
      </div>
    </div>
  );
}

interface Outcome {
  readonly state: string;
  readonly joined?: { readonly peer: Uint8Array; readonly name: string };
}

function useOutcome(store: string, hash: Uint8Array): Outcome {
  const { data } = useQuery({
    queryKey: ["invite", store, hash.join()],
    queryFn: async ({ signal }): Promise<Outcome> => {
      const { invites } = await lattice.store.listInvites({ store }, { signal });
      const found = invites.find(({ invite }) => equalBytes(invite, hash));
      if (found?.state !== "used") return { state: found?.state ?? "open" };
      const { peers } = await lattice.store.listPeers({ store }, { signal });
      void reloadStores();
      const joined = peers.find(({ peer }) => equalBytes(peer, found.usedBy));
      return { state: "used", joined: joined ?? { peer: found.usedBy, name: "" } };
    },
    refetchInterval: ({ state }) => ((state.data?.state ?? "open") === "open" ? POLL_MS : false),
    gcTime: 0,
  });
  return data ?? { state: "open" };
}

/** The page cannot change how the node listens, so the remedies name its flags. */
function Reach({ reach }: { readonly reach: string | undefined }): ReactNode {
  if (reach === "internet")
    return (
      <Lead note="The invite has a public address. A firewall can still block it.">
        Devices on the internet can join
      </Lead>
    );
  if (reach === "network") {
    const note = (
      <>
        For others, forward a port in your router, restart the node with <code>--announce HOST:PORT</code>,
        and invite again.
      </>
    );
    return <Lead note={note}>Only devices on this network can join</Lead>;
  }
  const note = (
    <>
      Connect this machine to a network, restart the node with <code>--listen 0.0.0.0</code>, and invite
      again.
    </>
  );
  return (
    <Lead tone="warning" note={note}>
      {reach === "machine" ? "Only this machine can reach this node" : "Nobody can reach this node"}
    </Lead>
  );
}

function InviteToShare({ invite, isForDevice }: Pick<MadeInviteProps, "invite" | "isForDevice">): ReactNode {
  const noun = isForDevice ? "link" : "invite";
  return (
    <div className="invite-to-share">
      <ol className="invite-steps">
        <li>
          {isForDevice ? (
            <>
              <strong>Copy or scan the link.</strong> Anyone who has it can act as you in this store.
            </>
          ) : (
            <>
              <strong>Send the invite privately.</strong> Anyone who has it can join.
            </>
          )}{" "}
          It expires <Ago ms={Number(invite.expiresMs)} />, and is shown only now.
          <div className="invite-token">
            <input
              type="text"
              className="mono"
              aria-label={isForDevice ? "Link" : "Invite"}
              readOnly
              value={invite.token}
              onFocus={(event) => event.target.select()}
            />
            <CopyButton text={invite.token} what={`the ${noun}`} withText />
          </div>
        </li>
        <li>
          <strong>On the other device,</strong> open Lattice, choose <em>Join</em>, and paste it.
        </li>
        <li>
          <strong>Keep this device online</strong> until the other one has joined.
        </li>
      </ol>
      <QrCode text={invite.token} label={`QR code of the ${noun}`} />
    </div>
  );
}
