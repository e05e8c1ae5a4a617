/** Checks that members agree: on the state, and on the order of checkpoints. */
import { compareBytes, equalBytes } from "@lattice/model";
import { Violation } from "../violation.ts";
import { labelsOf, lineOf, type KnownCheckpoint, type Write } from "./chronicle.ts";
import type { Crew } from "./crew.ts";
import type { Member } from "./member.ts";
import { tally } from "./tally.ts";

/** Rule 1, for two members that have synced the root and the child. */
export async function checkSame(
  { chronicle, hasForgery, type, trace }: Crew,
  a: Member,
  b: Member,
): Promise<void> {
  if (!equalBytes(a.root.history.fingerprint(), b.root.history.fingerprint())) return;
  // A member that waits for earlier writes of its own sends none of its new ones.
  if (!a.child.history.unsent.isEmpty || !b.child.history.unsent.isEmpty) return;
  if (!equalBytes(a.child.history.fingerprint(), b.child.history.fingerprint())) {
    const only = (x: Member, y: Member): Write[] =>
      chronicle.logOf(x.child).filter(({ intention }) => !y.child.log.has(intention.id));
    const texts = [`${a.name} has [${labelsOf(only(a, b))}]`, `${b.name} has [${labelsOf(only(b, a))}]`];
    throw new Violation("sets", `after a sync, only ${texts.join(", and only ")}`);
  }
  if (!hasForgery && !equalBytes(a.child.log.frontierDigest(), b.child.log.frontierDigest()))
    throw new Violation("tips", `${a.name} and ${b.name} have the same writes, but other tips`);
  await Promise.all([a, b].map(({ child }) => child.state!.rebuilt()));
  if (!a.child.isOpen || equalBytes(a.child.state!.digest(), b.child.state!.digest())) return;
  const [ours, theirs] = [a, b].map(({ child }) => child.replica.projection.tableSums());
  const tables = ours!.filter(({ sum }, at) => !sum.equals(theirs![at]!.sum)).map(({ table }) => table);
  // Forged spans can have a write applied twice, and only the tally is free of the order then.
  if (hasForgery && type !== tally && tables.every((table) => table.startsWith("app/")))
    return trace.count("states that differ after a forgery");
  throw new Violation(
    "digests",
    `${a.name} and ${b.name} have the same writes, but differ in ${tables.join()}`,
  );
}

/** Rule 6: which checkpoints count, and which of two is better. */
export function checkOrder(
  { chronicle }: Crew,
  member: Member,
  { other, isWanted }: { other: KnownCheckpoint; isWanted: boolean },
): void {
  const counts = (each: KnownCheckpoint): boolean => chronicle.counts(each, member.root);
  const known = member.checkpoints();
  for (const each of chronicle.checkpoints.values())
    if (member.root.log.has(each.id) && counts(each) !== (known.get(each.name)?.counts ?? false))
      throw new Violation("counts", `${member.name} is wrong about whether ${each.label} counts`);
  const own = chronicle.checkpointOf(member.child);
  const erasureOf = (top: KnownCheckpoint | undefined): KnownCheckpoint | undefined =>
    lineOf(top).find((each) => each.erased !== undefined && counts(each));
  const order = (a: KnownCheckpoint | undefined, b: KnownCheckpoint | undefined): number =>
    compareBytes(a?.id ?? new Uint8Array(0), b?.id ?? new Uint8Array(0));
  if (isWanted !== (counts(other) && (order(erasureOf(other), erasureOf(own)) || order(other, own)) > 0))
    throw new Violation("order", `${member.name} is wrong about ${other.label} against ${own?.label}`);
}
