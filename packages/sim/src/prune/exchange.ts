/** The deeds in which members pass on writes and snapshots, as their sessions would. */
import { syncStores } from "@lattice/kernel";
import {
  archivesOf,
  copiedSnapshot,
  isBetter,
  offerArchive,
  withArchive,
  type SnapshotSource,
} from "@lattice/kernel/internal/pruning";
import { equalBytes, LatticeError, signIntention } from "@lattice/model";
import { Violation } from "../violation.ts";
import { withFlippedBit } from "../with-flipped-bit.ts";
import { checkOrder, checkSame } from "./agreement-checks.ts";
import type { Write } from "./chronicle.ts";
import { signerOf, type Crew, type Turn } from "./crew.ts";
import type { Member } from "./member.ts";
import { runSwitch } from "./switching.ts";
import { write } from "./writing.ts";

export async function sync(turn: Turn): Promise<void> {
  const { crew, member, other } = turn;
  crew.tell(member, `syncs with ${other.name}`);
  await syncRoots(member, other);
  await follow(turn);
  await follow({ ...turn, member: other, other: member });
  if (!areTogether(crew, member, other)) return;
  const count = (): number => member.child.log.head.wseq + other.child.log.head.wseq;
  await syncStores(member.child, other.child);
  for (let before = 0; before !== count();) {
    before = count();
    for (const each of [member, other]) await offerLacked(crew, each);
    if (before !== count()) await syncStores(member.child, other.child);
  }
  await checkSame(crew, member, other);
}

export async function syncRoots(...pair: [Member, Member]): Promise<void> {
  const [a, b] = pair.map(({ root }) => root.history.local.summary().fingerprint);
  if (equalBytes(a!, b!)) return;
  await syncStores(pair[0].root, pair[1].root);
  for (const { child } of pair) await child.reconsider({ rolesChanged: true });
}

/** Switches the member to the other one's checkpoint if that is better. */
export async function follow(turn: Turn): Promise<void> {
  const { crew, member, other, random, upset } = turn;
  const { child: peer } = other;
  const { snapshot } = peer.history;
  if (snapshot === undefined || areTogether(crew, member, other)) return;
  const known = member.checkpoints();
  const theirs = known.get(snapshot.ref.name)!;
  const isWanted = isBetter(theirs, known.get(member.child.history.snapshot?.ref.name));
  checkOrder(crew, member, { other: crew.chronicle.checkpointOf(peer)!, isWanted });
  if (!isWanted) return;
  const badIndex = upset === "bad-part" ? random.below(snapshot.partCount) : undefined;
  const copied = copiedSnapshot(theirs, async (index) => {
    await crew.pause(1);
    if (!peer.isOpen) throw new LatticeError("unavailable", "the peer has closed the store");
    const part = snapshot.part(index);
    if (index !== badIndex) return part;
    // A forger can leave a part empty.
    if (part.length === 0) return random.bytes(1);
    return random.chance(0.5) ? part.subarray(0, random.below(part.length)) : withFlippedBit(part, random);
  });
  const source: SnapshotSource = (put) =>
    copied((index, part) => {
      if (index === badIndex) throw new Violation("bad part", `${member.name} stores a wrong part ${index}`);
      return put(index, part);
    });
  const isBad = badIndex !== undefined || crew.hasForgery;
  const codes = [
    "failed-precondition",
    "unavailable",
    ...(isBad ? ["invalid-argument" as const] : []),
  ] as const;
  const refused = await runSwitch(turn, { source, codes, meanwhile: () => disturb(turn) });
  if (badIndex !== undefined && refused?.code !== "invalid-argument")
    throw new Violation("bad part", `${member.name} does not refuse a wrong part ${badIndex}`);
  if (badIndex !== undefined) crew.trace.count("switches with bad-part");
}

/** Works on the store of a member that is switching. */
export async function disturb({ crew, member, other, random, upset }: Turn): Promise<void> {
  const third = crew.members.find((each) => each !== member && each !== other) ?? other;
  const turn = { crew, member, other: third, random };
  if (upset === "write") return await write(turn);
  if (upset === "delivery") return await trickle(turn);
  const newcomer = crew.newMember("guest");
  await newcomer.start();
  await syncRoots(newcomer, member);
  await follow({ ...turn, member: newcomer, other: member });
  if (!member.child.isOpen || !areTogether(crew, member, newcomer)) return;
  await syncStores(newcomer.child, member.child);
  if (member.child.isOpen) await checkSame(crew, member, newcomer);
}

/** Passes on some writes of the child in any order, and none of the root. */
export async function trickle({ crew, member, other, random }: Turn): Promise<void> {
  if (!areTogether(crew, member, other)) return;
  const [from, to] = [other.child, member.child];
  const ids = random.shuffled([...from.log.ids()].filter((id) => !to.log.has(id) && random.chance(0.8)));
  crew.tell(member, `gets from ${other.name}: ${ids.map((id) => crew.chronicle.get(id)!.label).join(" ")}`);
  await Promise.all([from.history.unsent.releaseAll(), keepOwnIds(member)]);
  for (const id of ids) for (const { items } of from.history.batchesOf([id])) await to.ingest(items);
}

/** Offers old writes again, as a restored backup or an export does. */
export async function replay({ crew, member, random }: Turn): Promise<void> {
  const writes = crew.chronicle.writes().filter(() => random.chance(0.3));
  crew.tell(member, `is offered ${writes.map(({ label }) => label).join(" ")}`);
  await keepOwnIds(member);
  await member.child.ingest(writes.map(signed));
}

/** An unsent write would pass for a lost one with the same op, and be redated behind the model's back. */
export async function keepOwnIds({ child, hasLostDisk }: Member): Promise<void> {
  if (hasLostDisk) await child.history.unsent.releaseAll();
}

export function signed({ author, intention }: Write): { body: Uint8Array; signature: Uint8Array } {
  return { body: intention.body, signature: signIntention(signerOf(author), intention.hash) };
}

export function areTogether({ chronicle }: Crew, a: Member, b: Member): boolean {
  return chronicle.checkpointOf(a.child) === chronicle.checkpointOf(b.child);
}

async function offerLacked(crew: Crew, member: Member): Promise<void> {
  for (const { name, lacked } of await member.archives()) {
    if (lacked.length === 0) continue;
    crew.trace.count("archives offered");
    await withArchive(archivesOf(member.place), name, (archive) => offerArchive(archive, member.child));
  }
}
