/** The dead ends that the product still has. Each has an open plan, and a year ends when it meets one. */
import { equalBytes } from "@lattice/model";
import type { Violation } from "../violation.ts";
import { LONE_RETURN } from "./events/teams.ts";
import type { Town } from "./town.ts";

export function knownFaultOf(town: Town, { check, message }: Violation): string | undefined {
  if (check === LONE_RETURN) return LONE_RETURN;
  // A keeper cannot write a reader's notice, and pages reach no other member.
  if (
    check === "role" &&
    message.includes("as reader, not as gone") &&
    town.world.trace.counts.has("done leave")
  )
    return "reader stays";
  // A cut reaches the admission or the last name of a person that has been merged into another.
  const orphans = town.clubs.flatMap(({ rows }) => rows.filter(({ isOrphan }) => isOrphan));
  const isOfOrphan = check === "twice" || orphans.some(({ text }) => message.includes(`lacks ${text} `));
  if (isOfOrphan && town.world.trace.counts.has("cuts with a time")) return "second member cut";
  return isStranded(town, message) ? "stranded device" : undefined;
}

/** One device of a person has missed a change of keepers, and only a link from a member helps it. */
function isStranded(town: Town, message: string): boolean {
  const node = town.devices.find(({ name }) => new RegExp(`(: | on )${name}\\b`).test(message))?.host.machine
    .node;
  if (node === undefined || !town.world.trace.counts.has("done removeKeeper")) return false;
  const known = node.people.roots().flatMap((root) => node.keepersOf(root));
  return known.some((key) => !equalBytes(key, town.keeper.signer.publicKey));
}
