/** Rule 5: in the end the members agree on who they are and on the data, removed devices are out, and nothing that a thief has written counts. */
import type { Store } from "@lattice/kernel";
import { codeIn, equalBytes, say, toHex } from "@lattice/model";
import { MINUTE_MS } from "@lattice/model/internal/time-units";
import { Role } from "@lattice/systemstore";
import { Violation } from "../violation.ts";
import { calm } from "./commands/mishaps.ts";
import type { KnownStore } from "./data-model.ts";
import type { Person } from "./person.ts";
import { rootOn, storeOn } from "./step.ts";
import type { Team } from "./team.ts";
import type { Removal } from "./member-change.ts";
import { assertVoid } from "./theft-checks.ts";

const AGREEMENT_STEP_MS = 5_000;
/** If a child has a cut whose revocation was lost or is void, that member gets nothing there for five minutes. */
const AGREEMENT_MS_MAX = 6 * MINUTE_MS;

/** A device that has the root, and is a member in its own view. */
interface View {
  readonly person: Person;
  readonly root: Store;
}

/** Must be called after a calm time. */
export async function assertMembersAgree(team: Team): Promise<void> {
  await correctClocks(team);
  const views = team.people.flatMap((person) => {
    const root = rootOn(team, person);
    const isIn = root?.system.isMember(person.machine.key) === true && !person.isLeaving;
    return isIn ? { person, root } : [];
  });
  for (const view of views) {
    const fellows = views.filter((other) => accepts(view, other) && accepts(other, view));
    const other = fellows.find(({ root }) => listOf(root) !== listOf(view.root));
    if (other !== undefined)
      throw new Violation(
        "members",
        `${view.person.name} lists ${listOf(view.root)}, but ${other.person.name} lists ${listOf(other.root)}`,
      );
    for (const fellow of fellows)
      if (![view, fellow].some(isToldOut)) await assertSameData(team, view.person, fellow.person);
    // A node that is out hears of no more removals and cuts.
    if (isToldOut(view)) continue;
    for (const removal of team.removals.filter(({ id }) => view.root.log.has(id))) {
      if (isMissed(views, removal)) continue;
      assertOut(view, removal);
      for (const loot of removal.loot ?? [])
        if (fellows.some((each) => mayCut(each, loot.write.store))) await assertVoid(team, view.person, loot);
    }
  }
}

/** A node withholds writes that are dated ahead until its clock is right, and asks its user to correct that. */
async function correctClocks(team: Team): Promise<void> {
  const isWithholding = ({ machine }: Person): boolean =>
    machine.stores().some((store) => store.isOpen && !store.history.unsent.isEmpty);
  const asked = team.people.filter(
    (person) => person.warnsOf("this computer's clock") && isWithholding(person),
  );
  for (const person of asked) {
    team.tell(person, "corrects the clock");
    person.machine.clockError.correct();
  }
  if (asked.length > 0) await calm(team);
}

/** A checkpoint may be on its way, so two members get some time to agree. */
async function assertSameData(team: Team, one: Person, other: Person): Promise<void> {
  // Members on different checkpoints do not sync a store until an admin has decided. They must say so.
  const hasWarned = (store: KnownStore): boolean =>
    [one, other]
      .flatMap((person) => person.warningsAbout(storeOn(person, store)))
      .some((warning) => say(warning).includes("checkpoint"));
  const differenceIn = (store: KnownStore): string[] => {
    const own = storeOn(one, store);
    const theirs = storeOn(other, store);
    const { path } = store;
    if (own === undefined || theirs === undefined) return [];
    const [ownName, theirName] = [own, theirs].map(({ history }) =>
      toHex(history.snapshot?.ref.name ?? new Uint8Array(0)),
    );
    if (ownName !== theirName) return hasWarned(store) ? [] : [`checkpoints of ${path}`];
    if (!own.log.head.setSum.equals(theirs.log.head.setSum)) return [`writes in ${path}`];
    return equalBytes(own.state!.digest(), theirs.state!.digest()) ? [] : [`states of ${path}`];
  };
  for (let waitedMs = 0; ; waitedMs += AGREEMENT_STEP_MS) {
    const [difference] = team.dataModel.stores.flatMap(differenceIn);
    if (difference === undefined) return;
    if (waitedMs >= AGREEMENT_MS_MAX)
      throw new Violation("agreement", `${one.name} and ${other.name} have different ${difference}`);
    await team.pause(AGREEMENT_STEP_MS);
  }
}

/** Its log may lack the removal, but it has heard of it, and says so. */
function isToldOut({ person }: View): boolean {
  return person.warnsOf("but takes no new writes");
}

/** A later removal has not seen this one, and has cut it. An admin is told that the member is back. */
function isMissed(views: readonly View[], { devices }: Removal): boolean {
  return views.some(({ person, root }) => {
    const labels = devices.map(({ machine }) => person.machine.node!.labelOf(root, machine.key));
    return person
      .warningsAbout(root)
      .map(codeIn)
      .some(
        (problem) => problem?.code === "member-doubtful" && labels.includes(String(problem.data["member"])),
      );
  });
}

function assertOut({ person, root: { system } }: View, { user, devices }: Removal): void {
  // An admin has readmitted it after its first admission was cut, so it no longer goes with the device that has added it.
  const isVouchedFor = (device: Person): boolean =>
    user === undefined &&
    device !== devices[0] &&
    Boolean(system.voidReason(system.admissionOf(device.machine.key)!)) &&
    system.lastChangeOf(device.machine.key)?.kind === "grant";
  const left = (user?.devices ?? devices).find(
    (each) => system.isMember(each.machine.key) && !isVouchedFor(each),
  );
  if (left !== undefined)
    throw new Violation("removal", `${person.name} still lists the removed ${left.name}`);
}

/** Only an admin that holds a child can cut there. */
function mayCut({ person, root }: View, store: KnownStore): boolean {
  return (
    store.parent === undefined ||
    (root.system.roleNow(person.machine.key) >= Role.ADMIN && storeOn(person, store) !== undefined)
  );
}

function accepts({ root }: View, { person }: View): boolean {
  return root.system.isMember(person.machine.key);
}

function listOf({ system }: Store): string {
  const lines = system
    .members()
    .map(({ key, name, role }) => `${name} ${Role[role]} of ${toHex(system.personOf(key)).slice(0, 4)}`);
  return lines.sort().join(", ");
}
