/** A team whose child store has a window, for tests through the API in simulated time. */
import { downloadFile, uploadFile } from "@lattice/api";
import { importExport, verifyExport, type Imported } from "@lattice/api/backup";
import { concatBytes, say, sha256, toHex, utf8, type FileRef, type StoreId } from "@lattice/model";
import { expect, it } from "vitest";
import type { Person } from "../../src/life/person.ts";
import { found } from "../../src/life/simulate-life.ts";
import { allOf } from "../../src/life/step.ts";
import { Team } from "../../src/life/team.ts";

export const TEAM = { store: "team" };
export const NOTES = { store: "notes" };
export const WINDOW_MS = 20_000;

/** Ann owns `team` with the child `notes`, which has a window. The others have the given roles. */
export function scene(
  title: string,
  roles: string[],
  play: (team: Team, ...people: [Person, Person, Person]) => Promise<void>,
): void {
  it(title, async () => {
    const plan = { seed: "1", roles, actions: [], untilMs: 0 };
    const team = new Team(plan, { keepsTimeline: false });
    const people = team.people as [Person, Person, Person];
    await team.finish(found(team, plan));
    await team.finish(
      people[0].client!.store.create({ name: "notes", parent: "team", windowMs: BigInt(WINDOW_MS) }),
    );
    await team.finish(team.pause(3_000));
    await team.finish(play(team, ...people));
    for (const { client } of people.filter((each) => each.client))
      for (const { id } of (await team.finish(client!.store.list({}))).stores)
        expect((await team.finish(client!.store.verify({ store: toHex(id) }))).problems).toEqual([]);
  });
}

export const idOf = ({ machine }: Person, store = "notes"): StoreId => machine.node!.resolve(store).row.id;
export const warningsOf = ({ machine }: Person): string[] =>
  machine.node!.warnings().map((each) => say(each));
export const digestOf = ({ machine }: Person): string => toHex(machine.node!.open("notes").state!.digest());

export function put(person: Person, key: string, value: string, store = "notes"): Promise<unknown> {
  return person.keys(idOf(person, store)).put({ key: utf8(key), value: utf8(value) });
}

export async function contentOf(person: Person, store = "notes"): Promise<Record<string, string>> {
  const { entries } = await person.keys(idOf(person, store)).list({});
  return Object.fromEntries(
    entries.map(({ key, value }) => [key, value].map((bytes) => new TextDecoder().decode(bytes))),
  );
}

/** Writes a checkpoint that covers every write so far, and is no erasure. */
export async function pruneAll(team: Team, person: Person): Promise<void> {
  await team.pause(WINDOW_MS + 1_000);
  await person.client!.store.prune({ ...NOTES, force: true });
}

export async function putFile(
  person: Person,
  key: string,
  content: Uint8Array,
  store = "notes",
): Promise<FileRef> {
  const file = await uploadFile(person.client!, { store, content: [content] });
  await person.keys(idOf(person, store)).put({ key: utf8(key), file });
  return file;
}

export async function expectFile(
  { client }: Person,
  file: FileRef,
  content: Uint8Array,
  store = "notes",
): Promise<void> {
  expect(sha256(concatBytes(...(await allOf(downloadFile(client!, { store, file })))))).toEqual(
    sha256(content),
  );
}

export function hasOnDisk({ machine, blobs }: Person, id: StoreId, text: string): boolean {
  const rows = [...machine.disk.image().values()].flatMap((file) => file.rows);
  const all = [...rows.map(([, key, value]) => concatBytes(key, value)), ...blobs.of(id).values()];
  return all.some((bytes) => Buffer.from(bytes).includes(text));
}

export async function exported(
  { client }: Person,
  options: { store?: string; since?: Uint8Array[] } = {},
): Promise<Uint8Array[]> {
  const since = options.since && (await verifyExport(streamOf(options.since)));
  const parts = await allOf(
    client!.store.export({ store: options.store ?? "team", ...(since && { since }) }),
  );
  expect(parts[0]!.missing).toEqual([]);
  return parts.map(({ data }) => data);
}

export function imported({ client }: Person, file: Uint8Array[]): Promise<Imported> {
  return importExport(client!, streamOf(file));
}

export async function* streamOf(parts: readonly Uint8Array[]): AsyncIterable<Uint8Array> {
  yield* parts;
}

export async function wipe(person: Person): Promise<void> {
  person.loseDisk();
  await person.start();
}
