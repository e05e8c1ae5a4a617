/** Counts the scenes that have left their traces in the logs. A scene in a plan may fail to happen, because of other faults. */
import { bytesKey, equalBytes, hlcToMs } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { DAY_MS } from "@lattice/model/internal/time-units";
import type { NaiveRoles } from "../checks/naive-roles.ts";
import type { Trace } from "../trace.ts";

const MONTH_MS = 30 * DAY_MS;

/** `members` must come from the union of the `copies` of a root store. */
export function countScenes(trace: Trace, members: NaiveRoles, copies: readonly Store[]): void {
  const { history } = members.rootCuts;
  const revocations = history.ops("revoke");
  const admissions = history.ops("admit");
  const uses = admissions.filter(({ admit }) => admit.useSignature !== undefined);
  const usedTickets = admissions.filter(({ admit }) =>
    uses.some(({ at }) => equalBytes(at.author, admit.member)),
  );
  const scenes = {
    "mutual revocation": revocations.some((a) =>
      revocations.some(
        (b) => equalBytes(a.at.author, b.revoke.member) && equalBytes(b.at.author, a.revoke.member),
      ),
    ),
    "removal while inviting": usedTickets.some(
      ({ at }) =>
        revocations.some(({ revoke }) => equalBytes(revoke.member, at.author)) && !members.isByAdmin(at),
    ),
    "shared token": Map.groupBy(uses, ({ at }) => bytesKey(at.author))
      .values()
      .some((ofOne) => new Set(ofOne.map(({ admit }) => bytesKey(admit.member))).size > 1),
    "late revocation": copies.some(({ log }) =>
      revocations.some(({ at }) => (log.get(at.id)?.wallMs ?? 0) - hlcToMs(at.timestamp) >= MONTH_MS),
    ),
    "last owners leave": members.refused.length > 0,
  };
  for (const [name, hasOccurred] of Object.entries(scenes)) if (hasOccurred) trace.count(`scene ${name}`);
}
