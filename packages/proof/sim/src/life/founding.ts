/** How the life of a team begins. */
import type { StoreId } from "@lattice/model";
import { mendKeeper } from "./commands/keeper.ts";
import type { LifePlan } from "./life-plan.ts";
import type { Person } from "./person.ts";
import { about, allOf } from "./step.ts";
import type { Team } from "./team.ts";

export async function drawPhrases(team: Team, { people }: LifePlan): Promise<void> {
  for (const person of team.people.filter((_, at) => people?.phrases[at])) {
    await team.finish(person.start());
    const { phrase } = await person.client!.node.newPhrase({});
    person.user = { ...person.user, name: person.name.toUpperCase(), phrase };
  }
}

/** The first person creates the store, and the others join it. Returns their invites. */
export async function found(team: Team, { roles }: LifePlan): Promise<string[]> {
  const [owner, ...others] = team.people as [Person, ...Person[]];
  for (const person of team.people) {
    await person.start();
    await person.client!.node.setName({ name: person.name });
    const { name, phrase } = person.user;
    if (phrase !== undefined) await person.client!.node.createPerson({ phrase, name });
  }
  const wanted = { name: "team", type: team.storeType };
  const { id } =
    team.keeper === undefined
      ? await owner.client!.store.create(wanted)
      : (await owner.machine.node!.createStore({ ...wanted, parent: undefined, isEncrypted: true })).row;
  const root = { id: id as StoreId, path: "team", parent: undefined };
  team.dataModel.stores.push(root);
  if (team.keeper !== undefined) await mendKeeper(team);
  const tokens: string[] = [];
  for (const [at, { client }] of others.entries()) {
    const { token } = await owner.client!.store.invite({ ...about(root), role: roles[at]! });
    await allOf(client!.node.join({ token }));
    tokens.push(token);
  }
  await team.pause(2_000);
  team.isCalm = true;
  return tokens;
}
