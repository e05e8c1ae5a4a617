/** One card for each member of a cluster, as it reports its state. */
import type { ReactNode } from "react";
import { Icon } from "../parts/icon.tsx";
import { UserText } from "../parts/user-text.tsx";
import { countText, sizeText } from "../text/numbers.ts";
import { followsLeader, idText, isLeader, type ClusterLines, type MemberLine } from "./cluster-lines.ts";

export function ClusterMembers({ cluster }: { readonly cluster: ClusterLines }): ReactNode {
  return (
    // The list can scroll and has no controls, so the keyboard needs a stop here.
    <section className="stack" aria-label="Members" tabIndex={0}>
      <ul className="cluster-members">
        {cluster.members.map((line) => (
          <MemberCard key={line.key} line={line} />
        ))}
      </ul>
      {cluster.id === "" ? null : (
        <p className="muted">
          Cluster id <code>{cluster.id}</code>
        </p>
      )}
    </section>
  );
}

function MemberCard({ line }: { readonly line: MemberLine }): ReactNode {
  const { member, title, role } = line;
  const badge = isLeader(member) ? "badge-good" : followsLeader(member) ? "badge-plain" : "badge-bad";
  const problems = [member.away, ...member.errors].filter((problem) => problem !== "");
  return (
    <li className="card">
      <div className="cluster-member">
        <h3>
          <UserText text={title} clip />
        </h3>
        <span className={`badge ${badge}`}>{role}</span>
        <code className="muted">
          <UserText text={member.endpoint} />
        </code>
      </div>
      {problems.length === 0 ? null : (
        <p className="worry">
          <Icon name="warning" /> <UserText text={problems.join(", ")} />
        </p>
      )}
      <dl className="facts">
        {Object.entries(factsOf(line)).map(([label, fact]) => (
          <div key={label}>
            <dt>{label}</dt>
            <dd>{fact}</dd>
          </div>
        ))}
      </dl>
    </li>
  );
}

function factsOf({ member, behind }: MemberLine): Readonly<Record<string, ReactNode>> {
  const id = member.id === 0n ? {} : { Id: <code>{idText(member.id)}</code> };
  if (behind === undefined) return id;
  return {
    Term: figure(member.term, behind.terms),
    Committed: figure(member.committedIndex, behind.committed),
    Applied: figure(member.appliedIndex, behind.applied),
    "On disk": sizeText(member.diskBytes),
    "In use": sizeText(member.usedBytes),
    Version: <UserText text={member.version} />,
    ...id,
  };
}

function figure(count: bigint, behindBy: bigint): ReactNode {
  return (
    <>
      {countText(count)}
      {behindBy === 0n ? null : <span className="muted"> ({countText(behindBy)} behind)</span>}
    </>
  );
}
