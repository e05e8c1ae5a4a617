/** The end of a plan: everybody syncs, admins repair what keeps members apart, and a node that never prunes gets all writes. */
import { verifyStore } from "@lattice/kernel";
import { compareBytes } from "@lattice/model";
import type { Prng } from "../prng.ts";
import { Violation } from "../violation.ts";
import { prune } from "./checkpointing.ts";
import { labelsOf } from "./chronicle.ts";
import type { Crew } from "./crew.ts";
import { areTogether, signed, sync, syncRoots } from "./exchange.ts";
import { checkErased, checkMember } from "./member-checks.ts";
import type { Member } from "./member.ts";
import { checkAudit } from "./snapshot-checks.ts";
import { tally } from "./tally.ts";
import { valuesIn } from "./writing.ts";

const OWN_WRITES_WAIT_MS = 3_600_000;

export async function finale(crew: Crew, random: Prng): Promise<void> {
  const [owner, ...others] = crew.members as [Member, ...Member[]];
  const isUnited = (): boolean => others.every((other) => areTogether(crew, owner, other));
  const sinceMs = owner.clock.now();
  // Members stop waiting for earlier writes of their own.
  await crew.pause(OWN_WRITES_WAIT_MS);
  crew.tell(undefined, "sync until nothing changes");
  await syncAll(crew, random);
  for (const member of crew.members) {
    if (isUnited()) break;
    await prune({ crew, member, other: member, random }, "prune");
    await syncAll(crew, random);
  }
  for (const member of crew.members) {
    await checkMember(crew, member, sinceMs);
    checkErased(crew, member);
    await checkAudit(crew, member);
  }
  const checked = random.pick(crew.members);
  // A forged span can end in the id of a write that it does not cover, which `verify` rightly reports.
  const problems = (await verifyStore(checked.child)).problems.filter(
    (problem) => !(crew.hasForgery && /^(heads|tips|forks):/.test(problem)),
  );
  if (problems.length > 0) throw new Violation("verify", `${checked.name}: ${problems.join("; ")}`);
  if (crew.hasHiddenFork) crew.trace.count("plans with a hidden fork");
  if (!isUnited()) crew.trace.count("plans that end apart");
  else if (
    !crew.hasLies &&
    !crew.hasForgery &&
    !crew.hasHiddenFork &&
    !(crew.hasOverlap && crew.type === tally)
  )
    await compareWithFullHistory(crew, owner);
}

async function syncAll(crew: Crew, random: Prng): Promise<void> {
  const [owner, ...others] = crew.members as [Member, ...Member[]];
  const sinceMs = owner.clock.now();
  const version = (): string =>
    crew.members
      .flatMap(({ root, child }) => [
        root.log.head.wseq,
        child.log.head.wseq,
        crew.chronicle.checkpointOf(child)?.label,
      ])
      .join();
  for (let before = ""; before !== version();) {
    before = version();
    for (const other of others) {
      const checkpoints = (): unknown[] =>
        [owner, other].map(({ child }) => crew.chronicle.checkpointOf(child));
      const from = checkpoints();
      await sync({ crew, member: owner, other, random });
      for (const [at, each] of [owner, other].entries())
        if (checkpoints()[at] !== from[at]) await checkMember(crew, each, sinceMs);
    }
  }
}

/** Rule 4. */
async function compareWithFullHistory(crew: Crew, owner: Member): Promise<void> {
  const { chronicle, members } = crew;
  const verdicts = chronicle.verdictsIn(owner.child);
  const lost = members.flatMap(({ had }) => [...had.keys()]).filter((write) => !verdicts.has(write));
  // The only archive with a write may have been on a lost disk.
  if (lost.length > 0 && !members.some(({ hasLostDisk }) => hasLostDisk))
    throw new Violation("loss", `all are on one checkpoint, but lack ${labelsOf(new Set(lost))}`);
  const keeper = crew.newMember("keeper");
  await keeper.start();
  await syncRoots(keeper, owner);
  const writes = [...verdicts.keys()].sort((a, b) => compareBytes(a.intention.id, b.intention.id));
  await keeper.child.ingest(writes.map(signed));
  await keeper.child.state!.rebuilt();
  const full = chronicle.verdictsIn(keeper.child);
  const differing = writes.filter((write) => full.get(write) !== verdicts.get(write));
  const covered = chronicle.checkpointOf(owner.child)?.covered ?? new Map();
  // The verdict on a covered cut is final, and so it can judge later writes differently.
  if (differing.some((write) => covered.has(write) && write.change === undefined)) return;
  const wrong = differing.filter((write) => !covered.has(write));
  if (wrong.length > 0)
    throw new Violation("verdict", `a node that never prunes has another verdict on ${labelsOf(wrong)}`);
  if (differing.length > 0) return crew.trace.count("plans with a cut below the checkpoint");
  if (valuesIn(keeper.child).join() !== valuesIn(owner.child).join())
    throw new Violation("data", "a node that never prunes shows other values");
  crew.trace.count("plans that equal the full history");
}
