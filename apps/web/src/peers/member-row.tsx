/** One member or device: who it is, what it has, whether it is connected, and its menu. */
import type { ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { shortHex } from "@lattice/model/internal/short-form";
import { toHex } from "@lattice/model/internal/bytes";
import { Icon } from "../parts/icon.tsx";
import { Identity } from "../parts/identity.tsx";
import { Menu, type MenuProps } from "../parts/menu.tsx";
import { Ago } from "../parts/time.tsx";
import { UserText } from "../parts/user-text.tsx";
import { shownText } from "../text/shown-text.ts";
import { memberName } from "./member-name.ts";
import type { Standing } from "./standing.ts";

const BADGES = {
  behind: "warn",
  unknown: "warn",
  unchecked: "plain",
  partial: "plain",
  complete: "plain",
} as const;

interface MemberRowProps {
  readonly peer: daemon.Peer;
  /** Undefined for this device, and if the node cannot know it. */
  readonly standing: Omit<Standing, "peer"> | undefined;
  /** Set if the row is below that of its person, which shows this role. */
  readonly personRole?: string;
  readonly actions: MenuProps["items"];
}

export function MemberRow({ peer, standing, personRole, actions }: MemberRowProps): ReactNode {
  return (
    <li className="row member-row">
      <span className="row-main">
        {personRole === undefined ? (
          <Identity publicKey={peer.peer} name={peer.name} isSelf={peer.self} />
        ) : (
          <span className="device-label" title={toHex(peer.peer)}>
            <Icon name="phone" />
            <UserText text={peer.person?.device || shortHex(peer.peer)} clip />
          </span>
        )}
      </span>
      <span className="row-meta member-facts">
        <span className="member-copy">
          {standing === undefined ? null : (
            <span className={`badge badge-${BADGES[standing.kind]}`}>{standing.text}</span>
          )}
          {peer.forkCount === 0 ? null : <span className="badge badge-bad">split history</span>}
        </span>
        <span className="member-contact">
          {peer.self ? "this device" : standing === undefined ? null : <Contact peer={peer} />}
        </span>
        <span className="member-role">{peer.role === personRole ? null : peer.role}</span>
      </span>
      <span className="row-actions">
        <Menu
          label={`Actions for ${personRole === undefined ? "" : "the device "}${memberName(peer)}`}
          items={actions}
        />
      </span>
    </li>
  );
}

function Contact({ peer }: { readonly peer: daemon.Peer }): ReactNode {
  if (peer.live) return "connected";
  if (peer.via !== undefined) return <span title={`Connected to ${shownText(peer.via)}`}>online</span>;
  if (peer.seenMs === 0n) return "never seen";
  return (
    <>
      last seen <Ago ms={Number(peer.seenMs)} isPast />
    </>
  );
}
