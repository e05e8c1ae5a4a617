/** Runs the switch of a site to another checkpoint, with whatever the plan lets happen in the middle of it. */
import { switchStore, type SnapshotSource } from "@lattice/kernel/internal/pruning";
import type { LatticeError } from "@lattice/model";
import { Violation } from "../../violation.ts";
import { archivesAt } from "../archives.ts";
import type { Turn } from "../cast.ts";
import type { KnownCheckpoint, Verdicts } from "../chronicle.ts";
import { refusal } from "../refusal.ts";

export interface Switching {
  readonly source: SnapshotSource;
  /** The codes with which the switch may be refused. */
  readonly codes: readonly LatticeError["code"][];
  /** Starts other work on the site's open store. */
  readonly meanwhile: () => Promise<unknown>;
}

/** The site runs again afterwards. Resolves with the refusal, if there is one. */
export async function runSwitch(turn: Turn, how: Switching): Promise<LatticeError | undefined> {
  const { cast, site, random, upset, upsetStep = 0 } = turn;
  const { child: store, clock, roles, disk } = site;
  const death = Promise.withResolvers<undefined>();
  const sideWork: Promise<unknown>[] = [];
  const cancel = cast.afterSteps(upsetStep, () => {
    if (upset === undefined || upset === "bad-part") return;
    cast.tell(site, `meets an upset in step ${upsetStep} of its switch: ${upset}`);
    cast.count(`switches with ${upset}`);
    cast.count("switches upset");
    if (upset === "full") disk.setFault("full");
    else if (upset === "kill" || upset === "power") {
      site.crash({ machine: upset === "power" });
      death.resolve(undefined);
    } else if (store.isOpen) sideWork.push(refusal(how.meanwhile(), ["closed"]));
  });
  const before = store.history.snapshot?.ref.name.join();
  const from = cast.chronicle.checkpointOf(store);
  const had = cast.chronicle.verdictsIn(store);
  const live = { store, close: () => store.close() };
  const options = { live, type: store.type, roles, clock, self: store.author, source: how.source };
  const switching = switchStore(store.place!, random, options).catch((error: unknown) => {
    // The errors of a dead process do not count.
    if (site.clock === clock) throw error;
  });
  const codes = upset === "full" ? [...how.codes, "disk-full" as const] : how.codes;
  const refused = await Promise.race([refusal(switching, codes), death.promise]);
  cancel();
  await Promise.all(sideWork);
  if (disk.fault === "full") site.crash({ machine: false });
  disk.setFault("none");
  if (site.clock !== clock) await site.start();
  else if (!store.isOpen) await site.openChild();
  const hasSwitched = site.child.history.snapshot?.ref.name.join() !== before;
  if (refused !== undefined && hasSwitched)
    throw new Violation("refusal", `${site.name} has switched, although ${refused.message}`);
  const outcome = hasSwitched ? `is on ${cast.chronicle.checkpointOf(site.child)!.label}` : "stays";
  cast.tell(site, refused === undefined ? outcome : `stays, because ${refused.message}`);
  if (hasSwitched) cast.count("switches");
  if (hasSwitched) site.switchers.add(site.device);
  if (refused?.details["rival"] !== undefined) cast.count("rivals refused");
  if (hasSwitched) await checkKept(turn, { from, had });
  return refused;
}

/** Rule 12: a switch loses no write, unless the site lacks what a rival's snapshot does not cover. */
async function checkKept(
  { cast, site }: Turn,
  { from, had }: { from: KnownCheckpoint | undefined; had: Verdicts },
): Promise<void> {
  const { covered } = cast.chronicle.checkpointOf(site.child)!;
  const isRival = [...(from?.covered.keys() ?? [])].some((write) => !covered.has(write));
  const { hasLies, hasForgery, hasHiddenFork } = cast.chronicle;
  const mayLose = (isRival && site.hasSkipped) || hasLies || hasForgery || hasHiddenFork;
  site.hasSkipped ||= [...covered.keys()].some((write) => !had.has(write));
  if (!mayLose && (await archivesAt(site)).at(-1)!.lacked.length > 0)
    throw new Violation("left behind", `${site.name} has left writes in its archive`);
}
