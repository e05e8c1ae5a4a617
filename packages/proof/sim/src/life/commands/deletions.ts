/** The commands that can take a copy away: from a node, or from the team. */
import { equalBytes, LatticeError, toHex } from "@lattice/model";
import { Violation } from "../../violation.ts";
import { isNamed, isWithin, labelOf, type Item } from "../data-model.ts";
import { insisting } from "./removals.ts";
import { about, rootOf, type Step } from "../step.ts";
import type { Team } from "../team.ts";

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
  const unnamed = team.dataModel
    .items(store)
    .find((item) => team.dataModel.holders(item).length === 0 && !isNamed(item, warning));
  if (unnamed !== undefined)
    throw new Violation("warning", `--force has lost ${labelOf(unnamed)}, but the warning was: ${warning}`);
  team.excuseLoss();
}

export async function dropFiles({ team, person, store }: Step): Promise<void> {
  const damaged = team.damaged.get(person) ?? new Set();
  const isBegun = (item: Item): boolean => person.blobs.of(item.store.id).has(toHex(item.file!.hash));
  const begun = [...damaged].filter(isBegun);
  await team.ask(person, `dropFiles ${store.path}`, async (client) => {
    // A node that fetches all files refuses to drop them.
    await client.store.setFileFetching({ ...about(store), fetch: "on-demand" });
    return await client.store.dropFiles(about(store));
  });
  // A node does not miss a file that it has given up.
  for (const item of begun) if (!isBegun(item)) damaged.delete(item);
}

export async function leave({ team, person }: Step): Promise<void> {
  await team.ask(person, "leave", (client) => client.store.leave(about(rootOf(team))));
}

export async function destroy({ team, store }: Step): Promise<void> {
  if (store.parent === undefined) return;
  const reply = await team.ask(team.owner, `destroy ${store.path}`, (client) =>
    client.store.destroy(about(store)),
  );
  if (reply instanceof LatticeError || reply === undefined) return;
  team.dataModel.retire((item) => isWithin(item.store, store));
  for (const each of team.dataModel.stores) if (isWithin(each, store)) team.destroyed.add(each);
}

/** After a calm time, a node that everybody lists as a member knows that it is one. */
export async function noteReadmissions(team: Team): Promise<void> {
  for (const member of team.outsiders) {
    const lists = await Promise.all(
      [member, team.owner].map(({ client }) =>
        // A node that lacks the store lists no members.
        client!.store.listPeers(about(rootOf(team))).catch(() => undefined),
      ),
    );
    const isBack = lists.every(
      (list) =>
        list?.peers.filter(
          ({ live, peer }) =>
            live && [member, team.owner].some(({ machine }) => equalBytes(machine.key, peer)),
        ).length === 2,
    );
    if (isBack) team.outsiders.delete(member);
  }
}
