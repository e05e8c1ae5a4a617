/** Rule 3: an export restores everything that it claims, on any node, and adds no write. The same holds for a copy of a store. */
import { importExport, verifyExport } from "@lattice/api/backup";
import { advises, equalBytes, LatticeError, sha256, storeIdOf, type StoreId } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { Violation } from "../../violation.ts";
import { isReadable } from "../cells.ts";
import { holds, isNamed, isWithin, labelOf, type Item, type KnownStore } from "../data-model.ts";
import { DEATH_MS_MAX } from "../life-plan.ts";
import type { Person } from "../person.ts";
import { about, allOf, picked, rootOf, rootOn, streamOf, type Step } from "../step.ts";
import { isDone, type Backup, type Team } from "../team.ts";

export async function exportRoot({ team, person, pick }: Step): Promise<void> {
  const root = rootOf(team);
  const earlier = pick % 3 === 0 ? picked(team.backups, pick) : undefined;
  const since = earlier && (await verifyExport(streamOf(earlier.files.at(-1)!)));
  const items = visibleItems(team, person, root);
  const listed = await childrenKnownTo(team, person);
  const parts = await team.ask(person, "export", (client) =>
    allOf(client.store.export({ ...about(root), ...(since && { since }) })),
  );
  if (!isDone(parts)) return;
  const file = parts.map(({ data }) => data);
  const header = await verifyExport(streamOf(file));
  // The header of an encrypted export names nothing.
  const missing = (team.keeper === undefined ? header : parts[0]!).missing.join("; ");
  if (missing !== "") team.tell(person, `the export lacks: ${missing}`);
  const left = listed.find((store) => !contains(header, store) && !missing.includes(`"${store.path}"`));
  if (left !== undefined) throw new Violation("export", `the export lacks ${left.path}, and does not say so`);
  const claimed = items.filter(
    (item) => contains(header, item.store) && !(item.file && isNamed(item, missing)),
  );
  const backup = { files: [...(earlier?.files ?? []), file], items: claimed };
  team.backups.push(backup);
  const guest = await (pick % 4 === 0 && team.keeper === undefined ? team.stranger() : team.double(person));
  if (team.outsiders.has(person)) team.outsiders.add(guest);
  const isWhole = await restore(team, guest, backup);
  team.outsiders.delete(guest);
  if (guest.machine.stores().some(({ ownChain }) => ownChain.hasWritten))
    throw new Violation("fork", `${person.name} has written by itself during a restore`);
  // A removed member does not get the keys of later snapshots.
  const isStuck = !isWhole && team.outsiders.has(person);
  for (const item of backup.items.filter((each) => !isStuck && team.dataModel.items().includes(each)))
    if (!(await isReadable(guest, item).catch(isClosedStore)))
      throw new Violation("export", `the restored export lacks ${labelOf(item)}`);
  await guest.stop();
}

export async function importBackup({ team, person, pick }: Step): Promise<void> {
  const backup = picked(team.backups, pick);
  if (backup !== undefined) await restore(team, person, backup);
}

/** Returns whether the node has taken all files. */
export async function restore(team: Team, person: Person, { files, items }: Backup): Promise<boolean> {
  // As the command does: a snapshot opens only with the keys in its root, which a later file may bring.
  for (const file of files.length > 1 ? files : [])
    await team.ask(person, "import the root", (client) =>
      importExport(client, streamOf(file), { onlyRoot: true }),
    );
  for (const file of files) {
    const send = () => team.ask(person, "import", (client) => importExport(client, streamOf(file)));
    const reply = await send().then((first) => (advises(first, "import-again") ? send() : first));
    const hasNoKeys = rootOn(team, person)?.gate.find("locked")?.authors.length === 0;
    if (hasNoKeys && advises(reply, "import-with-phrase")) return false;
    // A removed member must not get the keys of later snapshots, and a node whose join has failed has none.
    const isLocked = reply instanceof LatticeError && reply.message.includes("lacks the key of the snapshot");
    if (isLocked && (hasNoKeys || team.outsiders.has(person))) return false;
    // A node that knows of the cut must not take a thief's snapshot. An empty node, as after each export, still has to.
    const isCut = reply instanceof LatticeError && reply.message.includes("has cut its checkpoint");
    if (isCut && team.people.includes(person) && team.suspects.size > 0) return false;
    if (reply instanceof LatticeError) throw new Violation("import", `${person.name}: ${reply.message}`);
    if (reply === undefined) return false;
  }
  const lacked = items.find((item) => team.dataModel.items().includes(item) && !holds(person, item));
  if (lacked !== undefined) throw new Violation("import", `${person.name} still lacks ${labelOf(lacked)}`);
  return true;
}

/** The copy has the current data and nothing older, and is complete or absent. */
export async function copy({ team, person, store }: Step): Promise<void> {
  const items = visibleItems(team, person, store).filter((item) => item.store === store);
  const name = `copy${team.queue.stepCount}`;
  const reply = await team.ask(person, `copy ${store.path}`, (client) =>
    client.store.copy({ ...about(store), name }),
  );
  // The machine may still lose power.
  await team.pause(DEATH_MS_MAX);
  await person.start();
  const { stores } = await person.client!.store.list({ rootsOnly: true });
  const made = stores.filter(({ id }) => !equalBytes(id, rootOf(team).id));
  if (made.some((each) => each.name !== name) || (reply instanceof LatticeError && made.length > 0))
    throw new Violation("copy", `${person.name} has a store that a copy has left behind`);
  for (const { id } of made) {
    for (const item of items)
      // An item that cannot be read counts as missing.
      if (!(await isReadable(person, item, id as StoreId).catch(() => false)))
        throw new Violation("copy", `the copy lacks ${labelOf(item)}`);
    const made = about({ ...store, id: id as StoreId });
    await person.client!.store.destroy(made);
    await person.client!.store.delete(made);
  }
}

function visibleItems({ dataModel }: Team, person: Person, top: KnownStore): Item[] {
  return dataModel.items(top).filter((item) => person.hasWrite(item) && !person.isLockedOut(item));
}

/** The children that the node's stores list, and that are not destroyed. */
async function childrenKnownTo({ dataModel, destroyed }: Team, { client }: Person): Promise<KnownStore[]> {
  // A store that the node lacks lists no children.
  const lists = await Promise.all(
    dataModel.stores.map(
      async (store) => await client?.store.syncChildren(about(store)).catch(() => undefined),
    ),
  );
  const ids = lists.flatMap((list) => list?.children ?? []).map(({ storeId }) => storeId);
  return dataModel.stores.filter(
    (store) =>
      ids.some((id) => equalBytes(id, store.id)) && ![...destroyed].some((top) => isWithin(store, top)),
  );
}

function contains({ stores }: daemon.ExportHeader, { id }: KnownStore): boolean {
  return stores.some(({ genesis }) => equalBytes(storeIdOf(sha256(genesis)), id));
}

/** An archived store refuses reads, and `restore` has looked at its disk. */
export function isClosedStore(error: unknown): boolean {
  return advises(error, "unarchive");
}
