/** Rule 5: in the end the members agree on who they are, removed devices are out, and nothing that a thief has written counts. */
import type { Store } from "@lattice/kernel";
import { equalBytes, toHex, utf8 } from "@lattice/model";
import { Role } from "@lattice/systemstore";
import { Violation } from "../violation.ts";
import { isClosedStore } from "./backups.ts";
import { isReadable } from "./data-commands.ts";
import { labelOf, type Item } from "./ledger.ts";
import type { Person } from "./person.ts";
import { rootOn } from "./step.ts";
import type { Team } from "./team.ts";
import type { Loot, Removal } from "./member-change.ts";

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
    for (const removal of team.removals.filter(({ id }) => view.root.log.has(id))) {
      assertOut(view, removal);
      for (const loot of removal.loot ?? []) await assertVoid(team, loot, { view, fellows });
    }
  }
}

function assertOut({ person, root }: View, { user, devices }: Removal): void {
  const left = (user?.devices ?? devices).find(({ machine }) => root.system.isMember(machine.key));
  if (left !== undefined)
    throw new Violation("removal", `${person.name} still lists the removed ${left.name}`);
}

async function assertVoid(
  team: Team,
  { write, overwritten }: Loot,
  { view: { person }, fellows }: { view: View; fellows: readonly View[] },
): Promise<void> {
  const { store, key } = write;
  const canCut = ({ person: { machine }, root }: View): boolean =>
    root.system.roleNow(machine.key) >= Role.ADMIN &&
    machine.stores().some(({ id }) => equalBytes(id, store.id));
  // Only an admin that holds a child can cut there.
  if (!person.hasWrite(write) || (store.parent !== undefined && !fellows.some(canCut))) return;
  // The verdict on a covered write is final, and a dishonest keeper can hold a removal back for longer than a window.
  const isCovered = person.machine
    .stores()
    .some(({ id, log }) => equalBytes(id, store.id) && log.snapshot !== undefined && !log.has(write.id));
  if (isCovered && team.keeper !== undefined) return;
  if (await showsValue(person, write).catch((error: unknown) => !isClosedStore(error)))
    throw new Violation("theft", `${person.name} still shows ${labelOf(write)}`);
  if (overwritten === undefined || team.replaced.some((item) => item.key === key)) return;
  const isNeverCut = !team.suspects.has(overwritten.author);
  if (isNeverCut && !(await isReadable(person, overwritten).catch(isClosedStore)))
    throw new Violation("theft", `${person.name} has not got back ${labelOf(overwritten)}`);
}

async function showsValue(person: Person, { store, key, content }: Item): Promise<boolean> {
  const { heads } = await person.keys(store.id).inspect({ key: utf8(key) });
  return heads.some(({ value }) => value !== undefined && equalBytes(value, content));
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
