/** Simulates people, keys and pruning on the kernel's real stores. The checks name the rules as docs/internals/simulation.md numbers them. */
import { cacheSignatureVerdicts } from "@lattice/model";
import type { LifeOutcome } from "../life/team.ts";
import type { Events } from "../pairs.ts";
import { Prng } from "../prng.ts";
import { settled } from "../scheduler.ts";
import { Violation } from "../violation.ts";
import { KEY_ATTACKS } from "./attacks/keys.ts";
import { LIES } from "./attacks/lies.ts";
import { MEMBER_ATTACKS } from "./attacks/members.ts";
import { Cast, type Turn } from "./cast.ts";
import { checked } from "./checked.ts";
import { CHANGES } from "./deeds/changes.ts";
import { CHECKPOINTING } from "./deeds/checkpointing.ts";
import { replay, sync, trickle } from "./deeds/exchange.ts";
import { JOINING } from "./deeds/joining.ts";
import { KEY_DEEDS } from "./deeds/keys.ts";
import { MISHAPS } from "./deeds/mishaps.ts";
import { adminsAt, cutAgain, runMaintenance, write, writeRoot } from "./deeds/writing.ts";
import { finale } from "./finale.ts";
import { copyTeam, teamOf } from "./founding.ts";
import type { Deed, DeedKind, KernelPlan } from "./kernel-plan.ts";
import { watchForBugs } from "../watch-for-bugs.ts";

const DEEDS: Readonly<Record<DeedKind, (turn: Turn) => unknown>> = {
  write,
  writeRoot,
  runMaintenance,
  cutAgain,
  sync,
  replay,
  trickle: (turn) => trickle(turn, "child"),
  trickleRoot: (turn) => trickle(turn, "root"),
  ...JOINING,
  ...CHANGES,
  ...CHECKPOINTING,
  ...KEY_DEEDS,
  ...MISHAPS,
  ...MEMBER_ATTACKS,
  ...KEY_ATTACKS,
  ...LIES,
};

const BY_ADMINS: ReadonlySet<DeedKind> = new Set(["prune", "erase", "forgeSnapshot", "goBack", "cutAgain"]);

export const KERNEL_EVENTS: Events = {
  names: [
    "raises to level 3",
    "enrolments",
    "recoveries",
    "promotions",
    "devices removed",
    "people removed",
    "readmissions",
    "devices stolen",
    "unused invites leaked",
    "writes cut",
    "disks replaced",
    "writes redated",
    "checkpoints",
    "erasures",
    "switches upset",
    "returns to an archive",
    "checkpoints of attackers",
    "lies taken",
    "forged snapshots",
    "key rotations",
    "attacks with keys",
    "full quotas",
  ],
  // An encrypted root starts at level 3.
  exclusive: ["key rotations", "attacks with keys", "full quotas"].map((name) => ["raises to level 3", name]),
};

export async function simulateKernel(plan: KernelPlan, { keepsTimeline = false } = {}): Promise<LifeOutcome> {
  const forgetVerdicts = cacheSignatureVerdicts();
  const random = new Prng(BigInt(`0x${plan.seed}`));
  const cast = new Cast(plan, { random: random.fork("disks"), keepsTimeline });
  let violation: Violation | undefined;
  const fail = (error: unknown): void => {
    const { stack, cause } = error as Error;
    violation ??=
      error instanceof Violation
        ? error
        : new Violation("exception", `${stack}\n${(cause as Error)?.stack ?? ""}`);
  };
  const stopWatching = watchForBugs(fail);
  try {
    await cast.finish(copyTeam(cast, await teamOf(plan)));
    for (const deed of plan.actions) await cast.finish(perform(cast, deed));
    await cast.finish(finale({ cast, random, site: cast.sites[0]!, other: cast.sites[1]! }));
  } catch (error) {
    fail(error);
  } finally {
    await settled();
    forgetVerdicts();
    stopWatching();
  }
  if (violation !== undefined) cast.tell(undefined, `VIOLATION ${violation.message}`);
  const { trace, queue } = cast;
  const { counts, timeline } = trace;
  return { traceHash: trace.digest(), stepCount: queue.stepCount, violation, counts, timeline };
}

async function perform(cast: Cast, deed: Deed): Promise<void> {
  const { sites } = cast;
  const withAdmins = BY_ADMINS.has(deed.kind) ? sites.filter((site) => adminsAt(cast, site).length > 0) : [];
  const able = withAdmins.length > 0 ? withAdmins : sites;
  const site = able[deed.who % able.length]!;
  const other = sites.filter((each) => each !== site)[deed.other % (sites.length - 1)]!;
  await checked({ ...deed, cast, site, other, random: new Prng(BigInt(deed.pick)) }, DEEDS[deed.kind]);
  await cast.pause(deed.pauseMs);
}
