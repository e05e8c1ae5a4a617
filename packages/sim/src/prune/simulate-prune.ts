/**
 * Simulates the pruning of one child store on the kernel's real stores, beside a model of every write (docs/simulation.md).
 *
 * Rules
 *  1. Members with the same root log and checkpoint accept the same writes and have the same state, even with a liar.
 *  2. Each write is applied once, after all that its honest author had. The data is that of a simple model.
 *  3. A switch keeps every write that it can. A member reports each write that it no longer has, unless a joined span hides a fork of another author.
 *  4. In the end, the verdicts on uncovered writes and the data are those of a node that never prunes.
 *  5. No log, snapshot or state after an erasure has an erased value.
 *  6. Members agree on which checkpoints count, and on their order.
 *  7. A checkpoint covers nothing too early, and joins the spans with the shortest pauses.
 *  8. Receipts confirm exactly the writes that precede their tips.
 *  9. `verify` finds nothing, a rebuild changes nothing, and no call fails with `corrupt` or `internal`.
 */
import { admit } from "@lattice/kernel";
import { cacheSignatureVerdicts } from "@lattice/model";
import type { LifeOutcome } from "../life/simulate-life.ts";
import { Prng } from "../prng.ts";
import { settled } from "../scheduler.ts";
import { Violation } from "../violation.ts";
import { expire, goBack, prune, usurp } from "./checkpointing.ts";
import { Crew, LIAR, signerOf, type Turn } from "./crew.ts";
import { replay, sync, syncRoots, trickle } from "./exchange.ts";
import { finale } from "./finale.ts";
import { flood, lie } from "./lies.ts";
import { checkChains, checkErased, checkMember } from "./member-checks.ts";
import type { Member } from "./member.ts";
import { backUp, fork, overflow, rebuild, redate, replaceDisk } from "./mishaps.ts";
import type { Deed, DeedKind, PrunePlan } from "./prune-plan.ts";
import { isAdmin, revoke, write, writeCuts } from "./writing.ts";

const DEEDS: Readonly<Record<DeedKind, (turn: Turn) => Promise<void> | undefined>> = {
  write,
  sync,
  trickle,
  replay,
  prune: (turn) => prune(turn, "prune"),
  erase: (turn) => prune(turn, "erase"),
  forge: (turn) => prune(turn, "forge"),
  goBack,
  expire,
  backUp,
  restore: (turn) => turn.member.backup && replaceDisk(turn, turn.member.backup),
  fork,
  loseDisk: (turn) => replaceDisk(turn, undefined),
  overflow,
  rebuild,
  redate,
  revoke,
  cut: ({ crew, member, random }) => writeCuts(crew, member, { again: random.chance(0.5) }),
  usurp,
  lie,
  flood,
};

const BY_ADMINS: ReadonlySet<DeedKind> = new Set(["prune", "erase", "forge", "goBack", "cut"]);

export async function simulatePrune(plan: PrunePlan, { keepsTimeline = false } = {}): Promise<LifeOutcome> {
  const forgetVerdicts = cacheSignatureVerdicts();
  const crew = new Crew(plan, { keepsTimeline });
  let violation: Violation | undefined;
  const fail = (error: unknown): void => {
    const { stack, cause } = error as Error;
    violation ??=
      error instanceof Violation
        ? error
        : new Violation("exception", `${stack}\n${(cause as Error)?.stack ?? ""}`);
  };
  process.on("unhandledRejection", fail);
  try {
    await crew.finish(found(crew));
    for (const deed of plan.actions) await crew.finish(perform(crew, deed));
    await crew.finish(finale(crew, new Prng(BigInt(`0x${plan.seed}`))));
  } catch (error) {
    fail(error);
  } finally {
    await settled();
    forgetVerdicts();
    process.off("unhandledRejection", fail);
  }
  if (violation !== undefined) crew.tell(undefined, `VIOLATION ${violation.message}`);
  const { trace, queue } = crew;
  const { counts, timeline } = trace;
  return { traceHash: trace.digest(), stepCount: queue.stepCount, violation, counts, timeline };
}

async function found({ members, plan }: Crew): Promise<void> {
  const [owner, ...others] = members as [Member, ...Member[]];
  for (const member of members) await member.start();
  for (const [at, { signer }] of others.entries())
    await admit(owner.root, signer.publicKey, { role: plan.roles[at]! });
  await admit(owner.root, signerOf(LIAR).publicKey);
  for (const other of others) await syncRoots(owner, other);
}

async function perform(crew: Crew, deed: Deed): Promise<void> {
  const { members } = crew;
  const able = BY_ADMINS.has(deed.kind) && members.some(isAdmin) ? members.filter(isAdmin) : members;
  const member = able[deed.who % able.length]!;
  const other = members.filter((each) => each !== member)[deed.other % (members.length - 1)]!;
  const random = new Prng(BigInt(deed.pick));
  const sinceMs = member.clock.now();
  const before = members.map(({ root, child }) => ({ child, ends: [root.log.head, child.log.head] }));
  await DEEDS[deed.kind]({ ...deed, crew, member, other, random });
  for (const [at, each] of members.entries()) {
    const { child, ends } = before[at]!;
    if (each.child === child && each.root.log.head === ends[0] && child.log.head === ends[1]) continue;
    await checkMember(crew, each, sinceMs);
    if (each.child === child) continue;
    checkErased(crew, each);
    checkChains(crew, each, random);
  }
  await crew.pause(deed.pauseMs);
}
