/** The commands that can take a copy away: from a node, or from the team. */
import type { LatticeClient } from "@lattice/api";
import { advises, equalBytes, LatticeError, toHex } from "@lattice/model";
import { Role } from "@lattice/systemstore";
import { Violation } from "../violation.ts";
import { holds, isNamed, isWithin, labelOf, type Item } from "./ledger.ts";
import type { Person } from "./person.ts";
import { about, picked, rootOf, type Step } from "./step.ts";
import { isDone, type Team } from "./team.ts";

export async function deleteCopy(step: Step): Promise<void> {
  const { team, person, store } = step;
  const { parent } = store;
  if (parent !== undefined)
    await team.ask(person, `keepChildren ${parent.path} none`, (client) =>
      client.store.syncChildren({ ...about(parent), pattern: "none" }),
    );
  const warning = await insisting(step, `deleteCopy ${store.path}`, (client, force) =>
    client.store.delete({ ...about(store), force }),
  );
  if (warning === undefined) return;
  const unnamed = team.ledger
    .items(store)
    .find((item) => team.ledger.holders(item).length === 0 && !isNamed(item, warning));
  if (unnamed !== undefined)
    throw new Violation("warning", `--force has lost ${labelOf(unnamed)}, but the warning was: ${warning}`);
  team.excuseLoss();
}

export async function dropFiles({ team, person, store }: Step): Promise<void> {
  const damaged = team.damaged.get(person) ?? new Set();
  const isBegun = (item: Item): boolean => person.blobs.of(item.store.id).has(toHex(item.file!.hash));
  const begun = [...damaged].filter(isBegun);
  await team.ask(person, `dropFiles ${store.path}`, (client) => client.store.dropFiles(about(store)));
  // A node does not miss a file that it has given up.
  for (const item of begun) if (!isBegun(item)) damaged.delete(item);
}

export async function leave({ team, person }: Step): Promise<void> {
  await team.ask(person, "leave", (client) => client.store.leave(about(rootOf(team))));
}

export async function destroy({ team, store }: Step): Promise<void> {
  if (store.parent === undefined) return;
  const reply = await team.ask(team.people[0]!, `destroy ${store.path}`, (client) =>
    client.store.destroy(about(store)),
  );
  if (reply instanceof LatticeError || reply === undefined) return;
  team.ledger.retire((item) => isWithin(item.store, store));
  for (const each of team.ledger.stores) if (isWithin(each, store)) team.destroyed.add(each);
}

/** The members that stay must hold whatever the revoker could see. */
export async function revoke(step: Step): Promise<void> {
  const { team, pick } = step;
  const [owner, ...others] = team.people as [Person, ...Person[]];
  const member = picked(others, pick)!;
  if (owner.client === undefined) return;
  const known = new Set(team.ledger.items().filter((item) => owner.hasWrite(item)));
  const staying = team.people.filter((person) => person !== member && isMember(team, person));
  const isElsewhere = (item: Item): boolean => staying.some((person) => holds(person, item));
  const isAtStake = (item: Item): boolean =>
    (known.has(item) || !keeps(owner, item)) && holds(member, item) && !team.outsiders.has(member);
  // A revocation reads no files, so it cannot know of damage.
  const isSound = (item: Item): boolean => ![...team.damaged.values()].some((items) => items.has(item));
  const atStake = team.ledger.items().filter((item) => isAtStake(item) && isSound(item));
  const request = { ...about(rootOf(team)), member: toHex(member.machine.key) };
  const state = { mayBeRevoked: false, isRevoked: false };
  const warning = await insisting(
    { ...step, person: owner },
    `revoke ${member.name}`,
    async (client, force) => {
      state.mayBeRevoked = true;
      await client.store.revoke({ ...request, force }).catch((error: unknown) => {
        state.mayBeRevoked = owner.client !== client;
        throw error;
      });
      return (state.isRevoked = true);
    },
  );
  const lost = atStake.find((item) => !isElsewhere(item) && !isNamed(item, warning ?? ""));
  if (state.isRevoked && lost !== undefined)
    throw new Violation("revocation", `only the removed ${member.name} has ${labelOf(lost)}`);
  if (!state.mayBeRevoked) return;
  team.outsiders.add(member);
  team.ledger.retire((item) => item.author === member && !known.has(item));
}

/** A readmitted person is a member as soon as the owner says so, also before she knows it. */
function isMember(team: Team, person: Person): boolean {
  if (!team.outsiders.has(person)) return true;
  const root = team.people[0]!.machine.stores().find(({ id }) => equalBytes(id, rootOf(team).id));
  return root !== undefined && root.system.roleNow(person.machine.key) !== Role.UNSPECIFIED;
}

function keeps({ machine }: Person, { store }: Item): boolean {
  return machine.stores().some(({ id }) => equalBytes(id, store.id));
}

export async function readmit({ team, pick }: Step): Promise<void> {
  const member = picked([...team.outsiders], pick);
  if (member === undefined) return;
  await team.ask(team.people[0]!, `readmit ${member.name}`, (client) =>
    client.store.readmit({ ...about(rootOf(team)), member: toHex(member.machine.key) }),
  );
}

/** After a calm time, a node that everybody lists as a member knows that it is one. */
export async function noteReadmissions(team: Team): Promise<void> {
  for (const member of team.outsiders) {
    const lists = await Promise.all(
      [member, team.people[0]!].map(({ client }) =>
        // A node that lacks the store lists no members.
        client!.store.listPeers(about(rootOf(team))).catch(() => undefined),
      ),
    );
    const isBack = lists.every(
      (list) =>
        list?.peers.filter(
          ({ live, peer }) =>
            live && [member, team.people[0]!].some(({ machine }) => equalBytes(machine.key, peer)),
        ).length === 2,
    );
    if (isBack) team.outsiders.delete(member);
  }
}

/** Runs a command, and again with `force` if the person insists. Returns the warning that was overridden. */
async function insisting(
  { team, person, insists }: Step,
  what: string,
  call: (client: LatticeClient, force: boolean) => Promise<unknown>,
): Promise<string | undefined> {
  const refusal = await team.ask(person, what, (client) => call(client, false));
  if (!(refusal instanceof LatticeError) || !insists || !advises(refusal, "force")) return undefined;
  const forced = await team.ask(person, `force ${what}`, (client) => call(client, true));
  return isDone(forced) || forced === undefined ? refusal.message : undefined;
}
