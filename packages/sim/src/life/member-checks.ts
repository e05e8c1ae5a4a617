/** Rule 5: in the end the members agree on who they are and on the data, removed devices are out, and nothing that a thief has written counts. */
import type { Store } from "@lattice/kernel";
import { equalBytes, toHex } from "@lattice/model";
import { Role } from "@lattice/systemstore";
import { Violation } from "../violation.ts";
import { isClosedStore } from "./backups.ts";
import { isReadable, versionsOf } from "./cells.ts";
import { labelOf, type KnownStore } from "./ledger.ts";
import type { Person } from "./person.ts";
import { rootOn } from "./step.ts";
import type { Team } from "./team.ts";
import type { Loot, Removal } from "./member-change.ts";

const AGREEMENT_STEP_MS = 5_000;
const AGREEMENT_MS_MAX = 120_000;

/** A device that has the root, and is a member in its own view. */
interface View {
  readonly person: Person;
  readonly root: Store;
}

/** Must be called after a calm time. */
export async function assertMembersAgree(team: Team): Promise<void> {
  const views = team.people.flatMap((person) => {
    const root = rootOn(team, person);
    return root?.system.isMember(person.machine.key) === true && !person.isLeaving ? { person, root } : [];
  });
  for (const view of views) {
    const fellows = views.filter((other) => accepts(view, other) && accepts(other, view));
    const other = fellows.find(({ root }) => listOf(root) !== listOf(view.root));
    if (other !== undefined)
      throw new Violation(
        "members",
        `${view.person.name} lists ${listOf(view.root)}, but ${other.person.name} lists ${listOf(other.root)}`,
      );
    for (const fellow of fellows) await assertSameData(team, view.person, fellow.person);
    for (const removal of team.removals.filter(({ id }) => view.root.log.has(id))) {
      assertOut(view, removal);
      for (const loot of removal.loot ?? []) await assertVoid(team, loot, { view, fellows });
    }
  }
}

/** A checkpoint may be on its way, so two members get some time to agree. */
async function assertSameData(team: Team, one: Person, other: Person): Promise<void> {
  const differenceIn = ({ id, path }: KnownStore): string[] => {
    const [own, theirs] = [one, other].map(({ machine }) =>
      machine.stores().find((each) => equalBytes(each.id, id)),
    );
    if (own === undefined || theirs === undefined) return [];
    if (!own.log.head.setSum.equals(theirs.log.head.setSum)) return [`writes in ${path}`];
    return equalBytes(own.state!.digest(), theirs.state!.digest()) ? [] : [`states of ${path}`];
  };
  for (let waitedMs = 0; ; waitedMs += AGREEMENT_STEP_MS) {
    const [difference] = team.ledger.stores.flatMap(differenceIn);
    if (difference === undefined) return;
    if (waitedMs >= AGREEMENT_MS_MAX)
      throw new Violation("agreement", `${one.name} and ${other.name} have different ${difference}`);
    await team.pause(AGREEMENT_STEP_MS);
  }
}

function assertOut({ person, root }: View, { user, devices }: Removal): void {
  const left = (user?.devices ?? devices).find(({ machine }) => root.system.isMember(machine.key));
  if (left !== undefined)
    throw new Violation("removal", `${person.name} still lists the removed ${left.name}`);
}

async function assertVoid(
  team: Team,
  loot: Loot,
  { view: { person }, fellows }: { view: View; fellows: readonly View[] },
): Promise<void> {
  const { store } = loot.write;
  const canCut = ({ person: { machine }, root }: View): boolean =>
    root.system.roleNow(machine.key) >= Role.ADMIN &&
    machine.stores().some(({ id }) => equalBytes(id, store.id));
  if (team.destroyed.has(store)) return;
  // Only an admin that holds a child can cut there.
  if (!person.hasWrite(loot.write) || (store.parent !== undefined && !fellows.some(canCut))) return;
  const problem = await traceOfTheft(team, loot, person).catch((error: unknown) => {
    if (!isClosedStore(error)) throw error;
  });
  if (problem === undefined) return;
  const isCovered = person.machine
    .stores()
    .some(({ id, log }) => equalBytes(id, store.id) && !log.has(loot.write.id));
  if (!isCovered || !team.trace.counts.has("dishonest keepers")) throw new Violation("theft", problem);
  team.knownFault ??= new Violation("theft made final", problem);
}

async function traceOfTheft(
  team: Team,
  { write, overwritten }: Loot,
  person: Person,
): Promise<string | undefined> {
  if (
    (await versionsOf(person, write)).some(
      ({ value }) => value !== undefined && equalBytes(value, write.content),
    )
  )
    return `${person.name} still shows ${labelOf(write)}`;
  const isGivenUp =
    team.replaced.some(({ key }) => key === write.key) || team.deletedRows.has(write.row ?? "");
  if (overwritten === undefined || isGivenUp || team.suspects.has(overwritten.author)) return undefined;
  return (await isReadable(person, overwritten))
    ? undefined
    : `${person.name} has not got back ${labelOf(overwritten)}`;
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
