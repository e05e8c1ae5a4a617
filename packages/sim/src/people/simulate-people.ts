/**
 * Simulates people, their devices and their attackers on the kernel's real stores (docs/simulation.md).
 *
 * Rules
 *  1. Sites that have synced have the same intentions and the same state. So has one that gets them in any order, or rebuilds.
 *  2. There is always an owner, and at most 32 devices of a person are members.
 *  3. No key shows in a person that its holder has no key of, and no thief's key passes for a recovery key.
 *  4. Roles match a second implementation, in which a junior never ends a senior.
 *  5. A write counts unless a revocation that counts cuts it. Only devices write to the child.
 *  6. Each command and each enrolment does what people.md says, and nothing more to the person.
 *  7. The first owner can remove every attacker with what the lists show.
 *  8. After that, nothing that the attackers sign changes a role or counts as a write.
 */
import { cacheSignatureVerdicts } from "@lattice/model";
import type { LifeOutcome } from "../life/simulate-life.ts";
import { Prng } from "../prng.ts";
import { settled } from "../scheduler.ts";
import { Violation } from "../violation.ts";
import { attack, defect, isAttack, steal } from "./attacks.ts";
import { Cast, type Turn } from "./cast.ts";
import {
  handOver,
  lower,
  promote,
  promoteBesideRemoval,
  readmit,
  removeDevice,
  removePerson,
} from "./changes.ts";
import { checkMembers } from "./checks.ts";
import { sync, trickle, write } from "./exchange.ts";
import { finale } from "./finale.ts";
import { copyTeam, teamOf } from "./founding.ts";
import { addDevice, addPerson, closeInvites, enrol, invite, raise, recover } from "./joining.ts";
import type { AttackKind, Deed, DeedKind, PeoplePlan } from "./people-plan.ts";

const DEEDS: Readonly<Record<Exclude<DeedKind, AttackKind>, (turn: Turn) => unknown>> = {
  sync,
  trickle,
  write,
  raise,
  invite,
  enrol,
  addPerson,
  addDevice,
  closeInvites,
  promote,
  lower,
  removeDevice,
  removePerson,
  readmit,
  recover,
  handOver,
  promoteBesideRemoval,
  steal,
  defect,
};

export function simulatePeople(
  plan: PeoplePlan,
  options: { keepsTimeline?: boolean } = {},
): Promise<LifeOutcome> {
  return withTeam(plan, options, async (turn) => {
    const { cast } = turn;
    for (const deed of plan.actions) await cast.finish(perform(cast, deed));
    await cast.finish(finale(turn));
  });
}

/** Runs `play` with a copy of the plan's first members, and reports the first rule that is broken. */
export async function withTeam(
  plan: Omit<PeoplePlan, "actions">,
  { keepsTimeline = false }: { keepsTimeline?: boolean },
  play: (turn: Turn) => Promise<void>,
): Promise<LifeOutcome> {
  const forgetVerdicts = cacheSignatureVerdicts();
  const random = new Prng(BigInt(`0x${plan.seed}`));
  const cast = new Cast(random.fork("disks"), { keepsTimeline });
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
    await cast.finish(copyTeam({ cast, random }, await teamOf(plan.team), plan));
    await play({ cast, random });
  } catch (error) {
    fail(error);
  } finally {
    await settled();
    forgetVerdicts();
    process.off("unhandledRejection", fail);
  }
  if (violation !== undefined) cast.tell(undefined, `VIOLATION ${violation.message}`);
  const { trace, queue } = cast;
  const { counts, timeline } = trace;
  return { traceHash: trace.digest(), stepCount: queue.stepCount, violation, counts, timeline };
}

export async function perform(cast: Cast, { kind, pick, pauseMs }: Deed): Promise<void> {
  const turn = { cast, random: new Prng(BigInt(pick)) };
  const before = cast.sites.map(({ root }) => root.log.head.wseq);
  await (isAttack(kind) ? attack(turn, kind) : DEEDS[kind](turn));
  for (const [at, site] of cast.sites.entries())
    if (site.root.log.head.wseq !== before[at]) checkMembers(cast, site);
  cast.pause(pauseMs);
}
