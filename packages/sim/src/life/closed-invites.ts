/**
 * A known fault: a node closes an expired invite as unused, although only absent members know its use. That cuts an honest device
 * with all its writes.
 */
import type { Store } from "@lattice/kernel";
import { equalBytes, hlcToMs, idTimestamp, type IntentionId, type PubKey } from "@lattice/model";
import { withOffspring } from "./commands/devices.ts";
import { cutBy } from "./commands/removals.ts";
import { rootOn } from "./step.ts";
import type { Team } from "./team.ts";

export function noteClosedInvites(team: Team): void {
  const roots = team.people.flatMap((person) => rootOn(team, person) ?? []);
  for (const device of team.people.filter((each) => !team.suspects.has(each))) {
    if (!roots.some((root) => hasLostInvite(root, device.machine.key))) continue;
    if (!team.outsiders.has(device))
      team.trace.meetKnownFault(
        "used invite closed",
        `${device.name} is out, although nobody has removed it`,
      );
    cutBy(team, device, { devices: withOffspring(device, device), sinceMs: 0 })();
  }
}

function hasLostInvite({ system }: Store, device: PubKey): boolean {
  const admission = system.standingOf(device)?.terms.length === 0 ? system.admissionOf(device) : undefined;
  const invite = admission && (system.op(admission)!.author as PubKey);
  const { terms = [] } = (invite && system.standingOf(invite)) ?? {};
  const closings = terms
    .flatMap(({ revocations }) => revocations)
    .filter(({ cut }) => cut?.tips.length === 0);
  const expiresMs = system.invites().find(({ key }) => key && invite && equalBytes(key, invite))?.expiresMs;
  return (
    expiresMs !== undefined && closings.some(({ id }) => hlcToMs(idTimestamp(id as IntentionId)) > expiresMs)
  );
}
