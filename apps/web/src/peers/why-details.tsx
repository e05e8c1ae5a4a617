/** The steps of a check, as `peer why` shows them, and all that the node knows about the member. */
import type { ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { Identity } from "../parts/identity.tsx";
import { Ago } from "../parts/time.tsx";
import { UserText } from "../parts/user-text.tsx";
import { countText } from "../text/numbers.ts";
import { shownText } from "../text/shown-text.ts";

const BADGES: Readonly<Record<string, string>> = { ok: "good", warning: "warn", problem: "bad" };

interface WhyDetailsProps {
  readonly peer: daemon.Peer;
  readonly reply: daemon.WhyReply | undefined;
  readonly authors: readonly daemon.AuthorCount[];
}

export function WhyDetails({ peer, reply, authors }: WhyDetailsProps): ReactNode {
  const ownFaults = (reply?.steps ?? [])
    .filter(({ verdict }) => verdict !== "ok")
    .map((step) => ({ ...step, check: `${step.check} here` }));
  return (
    <div className="stack">
      <ol className="rows" aria-label="Steps">
        {[...(reply?.members[0]?.steps ?? []), ...ownFaults].map((step, at) => (
          <Step key={at} step={step} />
        ))}
      </ol>
      {authors.length === 0 ? null : <Authors authors={authors} />}
      <dl className="why-facts">
        <dt>Role</dt>
        {peer.role === "" ? (
          <dd>keeper</dd>
        ) : (
          <dd>
            {peer.role},{" "}
            {peer.by === "" ? (
              "created the store"
            ) : (
              <>
                given by <UserText text={peer.by} />
              </>
            )}{" "}
            <Ago ms={Number(peer.sinceMs)} isPast />
          </dd>
        )}
        <dt>Route</dt>
        <dd>{shownText(peer.route)}</dd>
        {peer.relayed === "" ? null : (
          <>
            <dt>Relayed today</dt>
            <dd>{peer.relayed}</dd>
          </>
        )}
        <dt>Software</dt>
        <dd>{shownText(peer.software) || "unknown"}</dd>
        <dt>Addresses</dt>
        <dd>
          {peer.addresses.length === 0
            ? "none known"
            : peer.addresses.map((address) => <code key={address}>{shownText(address)}</code>)}
        </dd>
        <dt>Public key</dt>
        <dd>
          <code>{toHex(peer.peer)}</code>
        </dd>
      </dl>
    </div>
  );
}

function Step({ step }: { readonly step: daemon.WhyStep }): ReactNode {
  return (
    <li className="row why-step">
      <span className="why-check">
        {step.check} <span className={`badge badge-${BADGES[step.verdict]}`}>{step.verdict}</span>
      </span>
      <span className="row-main">
        {shownText(step.text)}
        {step.details.map((line) => (
          <code key={line}>{shownText(line)}</code>
        ))}
        {step.remedy === "" ? null : <span className="muted">{shownText(step.remedy)}</span>}
      </span>
    </li>
  );
}

function Authors({ authors }: { readonly authors: readonly daemon.AuthorCount[] }): ReactNode {
  return (
    <table className="table count-table" aria-label="Writes by author">
      <thead>
        <tr>
          <th scope="col">Writes by</th>
          <th scope="col" className="number">
            On this device
          </th>
          <th scope="col" className="number">
            Confirmed by the member
          </th>
        </tr>
      </thead>
      <tbody>
        {authors.map(({ author, name, seq, confirmedSeq }) => (
          <tr key={toHex(author)}>
            <th scope="row">
              <Identity publicKey={author} name={name} />
            </th>
            <td className="number">{countText(seq)}</td>
            <td className="number">{countText(confirmedSeq)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
