/** Runs the switch of a member to another checkpoint, with whatever the plan lets happen in the middle of it. */
import { switchStore, type SnapshotSource } from "@lattice/kernel/internal/pruning";
import type { LatticeError } from "@lattice/model";
import { Violation } from "../violation.ts";
import type { KnownCheckpoint, Verdicts } from "./chronicle.ts";
import { refusal, type Turn } from "./crew.ts";

export interface Switching {
  readonly source: SnapshotSource;
  /** The codes with which the switch may be refused. */
  readonly codes: readonly LatticeError["code"][];
  /** Starts other work on the member's open store. */
  readonly meanwhile: () => Promise<unknown>;
}

/** The member runs again afterwards. Resolves with the refusal, if there is one. */
export async function runSwitch(turn: Turn, how: Switching): Promise<LatticeError | undefined> {
  const { crew, member, random, upset, upsetStep = 0 } = turn;
  const { child: store, place, clock, roles, disk } = member;
  const death = Promise.withResolvers<undefined>();
  const sideWork: Promise<unknown>[] = [];
  const cancel = crew.afterSteps(upsetStep, () => {
    if (upset === undefined || upset === "bad-part") return;
    crew.tell(member, `meets an upset in step ${upsetStep} of its switch: ${upset}`);
    crew.trace.count(`switches with ${upset}`);
    if (upset === "full") disk.setFault("full");
    else if (upset === "kill" || upset === "power") {
      member.crash({ machine: upset === "power" });
      death.resolve(undefined);
    } else if (store.isOpen) sideWork.push(refusal(how.meanwhile(), ["closed"]));
  });
  const before = store.history.snapshot?.ref.name.join();
  const [from, had] = [crew.chronicle.checkpointOf(store), crew.chronicle.verdictsIn(store)];
  const live = { store, close: () => store.close() };
  const options = { live, type: crew.type, roles, clock, self: store.author, source: how.source };
  const switching = switchStore(place, random, options).catch((error: unknown) => {
    // The errors of a dead process do not count.
    if (member.clock === clock) throw error;
  });
  const codes = upset === "full" ? [...how.codes, "disk-full" as const] : how.codes;
  const refused = await Promise.race([refusal(switching, codes), death.promise]);
  cancel();
  await Promise.all(sideWork);
  if (disk.fault === "full") member.crash({ machine: false });
  disk.setFault("none");
  if (member.clock !== clock) await member.start();
  else if (!store.isOpen) await member.openChild();
  const hasSwitched = member.child.history.snapshot?.ref.name.join() !== before;
  if (refused !== undefined && hasSwitched)
    throw new Violation("refusal", `${member.name} has switched, although ${refused.message}`);
  const outcome = hasSwitched ? `is on ${crew.chronicle.checkpointOf(member.child)!.label}` : "stays";
  crew.tell(member, refused === undefined ? outcome : `stays, because ${refused.message}`);
  if (hasSwitched) crew.trace.count("switches");
  if (refused?.details["rival"] !== undefined) crew.trace.count("rivals refused");
  if (hasSwitched) await checkKept(turn, { from, had });
  return refused;
}

/** Rule 3: a switch loses no write, unless the member lacks what a rival's snapshot does not cover. */
async function checkKept(
  { crew, member }: Turn,
  { from, had }: { from: KnownCheckpoint | undefined; had: Verdicts },
): Promise<void> {
  const { covered } = crew.chronicle.checkpointOf(member.child)!;
  const isRival = [...(from?.covered.keys() ?? [])].some((write) => !covered.has(write));
  const mayLose = (isRival && member.hasSkipped) || crew.hasLies || crew.hasForgery || crew.hasHiddenFork;
  member.hasSkipped ||= [...covered.keys()].some((write) => !had.has(write));
  if (!mayLose && (await member.archives()).at(-1)!.lacked.length > 0)
    throw new Violation("left behind", `${member.name} has left writes in its archive`);
}
