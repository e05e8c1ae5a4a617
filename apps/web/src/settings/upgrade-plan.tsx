/** Whom an upgrade affects. */
import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { daemon } from "@lattice/proto";
import { shortHex } from "@lattice/model/internal/short-form";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { keys } from "../data/queries.ts";
import { CheckField } from "../inputs/check-field.tsx";
import { UserText } from "../parts/user-text.tsx";
import { useOpenNoun } from "../stores/use-open-noun.ts";

const POLL_MS = 5_000;
const { MemberReadiness_Readiness: Readiness } = daemon;

const READINESS: Readonly<Record<daemon.MemberReadiness_Readiness, string>> = {
  [Readiness.READY]: "is ready",
  [Readiness.WAITING]: "will show old values until it is updated",
  [Readiness.UNSPECIFIED]: "may need an update; it has not connected since this device was updated",
};

export function useUpgradePlan(id: string): UseQueryResult<daemon.UpgradeStoreReply> {
  return useQuery({
    queryKey: [...keys.store(id), "upgrade"],
    queryFn: ({ signal }) => lattice.store.upgrade({ store: id, dryRun: true }, { signal }),
    refetchInterval: POLL_MS,
  });
}

export function isEverybodyReady({ members }: daemon.UpgradeStoreReply): boolean {
  return members.every(({ readiness }) => readiness === Readiness.READY);
}

interface UpgradePlanProps {
  readonly plan: daemon.UpgradeStoreReply;
  /** Whether the user accepts that some members must update first. */
  readonly isAccepted: boolean;
  readonly onAccept: (isAccepted: boolean) => void;
}

export function UpgradePlan({ plan, isAccepted, onAccept }: UpgradePlanProps): ReactNode {
  const noun = useOpenNoun();
  const { members } = plan;
  return (
    <>
      {members.length === 0 ? (
        <p className="muted">The {noun} has no other members.</p>
      ) : (
        <ul className="plain-list" aria-label="Members">
          {members.map(({ peer, name, readiness }) => (
            <li key={toHex(peer)} className={readiness === Readiness.READY ? undefined : "worry"}>
              <strong>
                <UserText text={name || shortHex(peer)} />
              </strong>{" "}
              {READINESS[readiness]}.
            </li>
          ))}
        </ul>
      )}
      {isEverybodyReady(plan) ? null : (
        <CheckField isChecked={isAccepted} onChange={onAccept}>
          Upgrade even if some members must update first
        </CheckField>
      )}
    </>
  );
}
