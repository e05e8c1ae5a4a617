/** The deeds that add honest writes: values, revocations and their cuts. */
import { decodeOps, writeCut, writeRevocation, type Store } from "@lattice/kernel";
import { cutTipIds } from "@lattice/kernel/internal";
import { HEAD_COUNT_MAX, readHeads, readRegisters, type Head } from "@lattice/kvstore/internal";
import { equalBytes, utf8, type PubKey } from "@lattice/model";
import { NONCE_BYTES, REVOCATION_LEVEL, Role } from "@lattice/systemstore";
import { labelsOf } from "./chronicle.ts";
import { LIAR, signerOf, type Crew, type Turn } from "./crew.ts";
import type { Member } from "./member.ts";
import { WINDOW_MS } from "./prune-plan.ts";
import { tally, tallyValues } from "./tally.ts";

export const KEYS = ["a", "b", "c"].map((key) => utf8(key));

/** Writes that start together share a signature. */
export async function write({ crew, member, random }: Turn): Promise<void> {
  const one = (): Promise<void> =>
    put(crew, member, { key: random.pick(KEYS), isRemoval: random.chance(0.3) });
  await Promise.all(Array.from({ length: random.pick([1, 1, 2, 4]) }, one));
}

export async function put(
  crew: Crew,
  member: Member,
  { key, isRemoval }: { key: Uint8Array; isRemoval: boolean },
): Promise<void> {
  const { child } = member;
  if (!child.isOpen || child.gate.check("write") !== undefined) return;
  const supersedes = crew.type === tally ? [] : headsOf(child, key).map(({ id }) => id);
  const change = { key, supersedes, ...(!isRemoval && { value: crew.newValue() }) };
  const what = `${isRemoval ? "removes" : "puts"} ${String.fromCharCode(...key)}`;
  await noted(crew, member, what, () => child.submit({ writes: [change] }));
}

/** The values that a reader finds, conflicts included, sorted. */
export function valuesIn(child: Store): string[] {
  const values =
    child.type === tally
      ? tallyValues(child.replica.projection.app)
      : KEYS.flatMap((key) => headsOf(child, key)).flatMap(({ value }) => (value ? [value] : []));
  return values.map((value) => String.fromCharCode(...value)).sort();
}

function headsOf(child: Store, key: Uint8Array): readonly Head[] {
  return readHeads(readRegisters(child.replica.projection.app, "keys"), key, HEAD_COUNT_MAX);
}

/** The cut in the child may come later, and from another admin. */
export async function revoke(turn: Turn): Promise<void> {
  const { crew, other, random } = turn;
  const isOnWriter = crew.plan.roles[crew.members.indexOf(other) - 1] === "writer";
  const victim = crew.hasLies && random.chance(0.5) ? LIAR : other.name;
  const member = isOnWriter || victim === LIAR ? turn.member : crew.members[0]!;
  const { root, clock } = member;
  const key = signerOf(victim).publicKey;
  if (!isAdmin(member) || victim === crew.members[0]!.name || !root.roster.can(key, "write")) return;
  const sinceMs = random.pick([undefined, 1, clock.now() - WINDOW_MS / 2, clock.now() - 2 * WINDOW_MS]);
  const role = victim !== LIAR && !isOnWriter && random.chance(0.5) ? Role.WRITER : Role.READER;
  if (root.system.roleNow(key) === role) return;
  if (root.system.levelNow() < REVOCATION_LEVEL) await root.raise({ level: REVOCATION_LEVEL });
  const known = new Set([...crew.chronicle.checkpoints.values()].filter(({ id }) => root.log.has(id)));
  await writeRevocation(root, { member: key, role, nonce: random.bytes(NONCE_BYTES), sinceMs, children: [] });
  crew.chronicle.revocations.push({ id: root.ownChain.tip().id, member: victim, sinceMs, known });
  crew.tell(member, `revokes ${victim}${sinceMs ? ` as of ${clock.now() - sinceMs} ms ago` : ""}`);
  crew.trace.count("revocations");
  await member.child.reconsider({ rolesChanged: true });
  if (random.chance(0.6)) await writeCuts(crew, member);
}

/** Writes the cuts that the child lacks, as an admin's node does. With `again`, also those that it has. */
export async function writeCuts(crew: Crew, member: Member, { again = false } = {}): Promise<void> {
  const { root, child } = member;
  if (!isAdmin(member)) return;
  for (const { id, member: victim, sinceMs } of crew.chronicle.revocations) {
    const key = signerOf(victim).publicKey;
    const revocation = nameOf(root, key, id);
    if (revocation === undefined || (child.system.cutOf(revocation) !== undefined && !again)) continue;
    await child.state!.rebuilt();
    if (child.gate.check("system-write") !== undefined) return;
    if (child.system.levelNow() < REVOCATION_LEVEL)
      await noted(crew, member, "raises the level", () => child.raise({ level: REVOCATION_LEVEL }));
    await noted(crew, member, `cuts ${victim}`, () =>
      writeCut(child, { revocation, member: key, tips: cutTipIds(child, key, sinceMs) }),
    );
  }
}

export function isAdmin({ root }: Member): boolean {
  return root.roster.can(root.author, "admin");
}

/** Undefined unless the root has the revocation, and it counts. */
function nameOf(root: Store, member: PubKey, id: Uint8Array): Uint8Array | undefined {
  const all = root.system.standingOf(member)?.terms.flatMap(({ revocations }) => revocations);
  return all?.find((each) => equalBytes(each.id, id))?.name;
}

/** Tells the model of the writes that `submit` adds. They are in the log before it returns. */
function noted(crew: Crew, member: Member, what: string, submit: () => Promise<unknown>): Promise<unknown> {
  const { chronicle } = crew;
  const { child, name } = member;
  const covered = chronicle.checkpointOf(child)?.covered.keys() ?? [];
  const [seen, from] = [new Set([...covered, ...chronicle.logOf(child)]), child.log.head.wseq + 1];
  const submitting = submit();
  // With more heads than one write can cite, writes without an op come first. Each cites only some.
  const added = [...child.log.records({ from })].map(({ intention }) =>
    chronicle.add(name, intention, decodeOps(intention)?.op.oneofKind === undefined ? new Set() : seen),
  );
  crew.tell(member, `${what}: ${labelsOf(added)}`);
  crew.trace.count("writes", added.length);
  if (added.some(({ intention }) => intention.condition.length === 64))
    crew.trace.count("writes on 64 heads");
  return submitting;
}
