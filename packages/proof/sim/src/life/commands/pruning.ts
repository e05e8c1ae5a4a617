/** The commands for stores with a window. Rule 4: an erased value leaves the disk of each member, or its node warns. */
import { PoisonReason } from "@lattice/kernel";
import { equalBytes, formatStoreId, utf8 } from "@lattice/model";
import { stateBytes } from "../../checks/state-bytes.ts";
import { Violation } from "../../violation.ts";
import { cellText, deleteCell, versionsOf } from "../cells.ts";
import { anyItem, giveUpRow } from "./data.ts";
import { labelOf, type KnownStore } from "../data-model.ts";
import type { Person } from "../person.ts";
import { about, picked, rootOn, type Step } from "../step.ts";
import { isDone, type Team } from "../team.ts";

export async function prune(step: Step): Promise<void> {
  const { team, pick, insists: force } = step;
  const person = pick % 2 === 0 ? step.person : team.owner;
  const store = windowed(step);
  await team.ask(person, `prune ${store.path}`, (client) => client.store.prune({ ...about(store), force }));
}

export async function erase(step: Step): Promise<void> {
  const { team, insists: force } = step;
  const owner = team.owner;
  const store = windowed(step);
  const item = anyItem({ ...step, store });
  if (item === undefined) return;
  // An edit that the deletion has not seen keeps the row, and then the owner sees it in the table.
  const edits = team.dataModel
    .items()
    .filter((each) => each === item || (team.hasRows && each.row === item.row));
  const isSeen = edits.every((each) => owner.hasWrite(each));
  if (team.hasRows) forgetDeletedRows(team, { ...giveUpRow(team, item), by: owner });
  else team.dataModel.retire(({ key }) => key === item.key);
  // Without force, the node refuses, and names the author of these writes.
  if (force && owner.client !== undefined && owner.warnsOf("that its author had not seen"))
    team.dataModel.retire((each) => each.store === store && owner.poisonReasonOf(each) === PoisonReason.cut);
  const reply = await team.ask(owner, `erase ${cellText(item)}`, async (client) => {
    if (team.hasRows) await deleteCell(owner, item);
    await client.store.erase({ ...about(store), force, ...(!team.hasRows && { key: utf8(item.key) }) });
    // The data model lacks the edits of a liar, and those of a device that was out or a guest when it wrote.
    const mayLack = team.liar !== undefined || team.suspects.size > 0 || team.outsiders.size > 0;
    return { isBack: team.hasRows && mayLack && (await versionsOf(owner, item)).length > 0 };
  });
  // A restored version has the same value as the write that it repeats.
  const isRestorable = !team.hasRows && team.replaced.some(({ key }) => key === item.key);
  const root = rootOn(team, owner);
  if (
    isDone(reply) &&
    !reply.isBack &&
    isSeen &&
    !isRestorable &&
    root !== undefined &&
    !team.outsiders.has(owner)
  )
    team.erasures.set(item, { by: owner, id: root.ownChain.tip().id });
}

/** An erasure is meant to empty all rows that its author sees as deleted, even if somebody restores one meanwhile. */
export function forgetDeletedRows(
  { deletedRows, dataModel }: Team,
  { store, by }: { store: KnownStore; by: Person },
): void {
  for (const [row, items] of deletedRows) if (items[0]?.store === store) deletedRows.set(row, []);
  dataModel.retire((item) => item.store === store && deletedRows.has(item.row!) && !by.hasWrite(item));
}

export async function archiveFor(step: Step): Promise<void> {
  const { team, person, pick } = step;
  const store = windowed(step);
  const keep = picked([{}, { forever: true }, { keepMs: 1_000n }], pick)!;
  await team.ask(person, `archiveFor ${store.path} ${Object.keys(keep).join() || "window"}`, (client) =>
    client.store.keepArchives({ ...about(store), ...keep }),
  );
}

/** Must be called after a calm time. It stops the nodes. */
export async function assertErased(team: Team): Promise<void> {
  for (const person of team.erasures.size > 0 ? team.people : []) {
    const { machine, name } = person;
    const root = rootOn(team, person);
    const due = [...team.erasures].filter(([, { id }]) => root?.log.has(id) === true).map(([item]) => item);
    if (machine.node!.warnings().length > 0 || team.outsiders.has(person)) continue;
    for (const item of due) {
      const entry = machine.node!.entries().find(({ row }) => equalBytes(row.id, item.store.id));
      if (stateBytes(entry?.store).includes(Buffer.from(item.content)))
        throw new Violation(
          "erasure",
          `${name} still has ${labelOf(item)} in its state, and does not say so`,
        );
    }
    await person.stop();
    for (const item of due)
      for (const [file, { rows }] of machine.disk.image())
        if (file.startsWith(formatStoreId(item.store.id)))
          if (rows.some(([, , value]) => Buffer.from(value).includes(Buffer.from(item.content))))
            throw new Violation(
              "erasure",
              `${name} still has ${labelOf(item)} in ${file}, and does not say so`,
            );
  }
}

function windowed({ team, store, pick }: Step): KnownStore {
  const all = team.dataModel.stores.filter(({ hasWindow }) => hasWindow);
  return store.hasWindow === true ? store : (picked(all, pick) ?? store);
}
