/** What happens to a member's disk and clock. */
import { latestAccepted, rebuildStore } from "@lattice/kernel";
import { equalBytes, hlcFromMs, type IntentionId } from "@lattice/model";
import { Violation } from "../violation.ts";
import { prune } from "./checkpointing.ts";
import type { Turn } from "./crew.ts";
import { follow, keepOwnIds, signed, syncRoots, trickle } from "./exchange.ts";
import { checkMember } from "./member-checks.ts";
import type { Member } from "./member.ts";
import { WINDOW_MS } from "./prune-plan.ts";
import { write } from "./writing.ts";

const AHEAD_MS = 3_600_000;

export async function backUp({ crew, member }: Turn): Promise<void> {
  crew.tell(member, "copies its disk");
  member.crash({ machine: false });
  member.backup = { image: member.disk.image(), had: new Map(member.had) };
  await member.start();
}

/** It goes on with the backup, or with an empty disk, and does not wait for its own later writes. */
export async function replaceDisk({ crew, member }: Turn, backup: Member["backup"]): Promise<void> {
  crew.tell(member, backup ? "restores its backup" : "loses its disk");
  crew.trace.count("disks replaced");
  member.crash({ machine: true });
  member.disk.restore(backup?.image ?? new Map());
  member.had = new Map(backup?.had);
  member.hasLostDisk = true;
  await member.start();
}

/** The member writes, perhaps tells another one, and then goes on without those writes. Its backup has them. */
export async function fork(turn: Turn): Promise<void> {
  const { crew, member, other, random } = turn;
  await write(turn);
  await backUp(turn);
  const before = member.backup;
  await write(turn);
  if (random.chance(0.5)) await trickle({ ...turn, member: other, other: member });
  await checkMember(crew, member, 0);
  const branch = crew.chronicle.logOf(member.child);
  await backUp(turn);
  await replaceDisk(turn, before);
  await write(turn);
  if (random.chance(0.7)) return;
  // The lost writes come back when the later ones are old enough for a checkpoint.
  await checkMember(crew, member, 0);
  await crew.pause(WINDOW_MS + 1);
  await keepOwnIds(member);
  await member.child.ingest(branch.map(signed));
  await prune(turn, "prune");
}

/** Leaves the member as if its buffer had been full when the floating writes arrived. */
export function overflow({ crew, member }: Turn): undefined {
  const { log, logRows, replica } = member.child;
  const ids = Array.from(logRows.table("floating").range(), ([id]) => id as IntentionId);
  crew.tell(member, `drops ${ids.length} floating writes`);
  log.write((writer) => ids.forEach((id) => replica.floating.remove((name) => writer.table(name), id)));
}

export async function rebuild({ crew, member, random }: Turn): Promise<void> {
  const { child: store, place, roles, clock } = member;
  crew.tell(member, "rebuilds the store");
  await store.state!.rebuilt();
  const digest = store.state!.digest();
  const live = { store, close: () => store.close() };
  const { lost } = await rebuildStore(place, random, { live, type: crew.type, roles, clock });
  await member.openChild();
  if (lost.length > 0 || !equalBytes(digest, member.child.state!.digest()))
    throw new Violation("rebuild", `${member.name} has another state after a rebuild; lost: ${lost.join()}`);
}

/** The member writes with a clock that is ahead, perhaps tries to switch, and then corrects the clock and those writes. */
export async function redate(turn: Turn): Promise<void> {
  const { crew, member, other, random } = turn;
  await syncRoots(member, other);
  crew.tell(member, "has a clock that is an hour ahead");
  member.clockError.jump(AHEAD_MS);
  const { head } = member.child.log;
  await write(turn);
  if (random.chance(0.5) && member.child.log.head !== head) await follow(turn);
  member.clockError.correct();
  const { root, child, clock, hlc } = member;
  const [after, writes] = [latestAccepted(clock.now()), crew.chronicle.logOf(child)];
  const newestOf = ({ log }: typeof root): bigint => log.head.maxTimestamp;
  await child.history.unsent.redate({ after, shift: newestOf(child) - hlcFromMs(clock.now()) });
  crew.tell(member, "corrects its clock");
  if (newestOf(child) > after)
    throw new Violation("redating", `${member.name} cannot redate its unsent writes`);
  hlc.reset(newestOf(child) > newestOf(root) ? newestOf(child) : newestOf(root));
  for (const [at, each] of writes.entries()) {
    if (each.intention.timestamp <= after) continue;
    crew.chronicle.redate(each, child.log.at(at + 2).intention);
    crew.trace.count("writes redated");
  }
}
