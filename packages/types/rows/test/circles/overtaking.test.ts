/** A value that arrives before the note of its key. */
import { Past } from "@lattice/kernel/internal";
import { sha256, toHex } from "@lattice/model";
import { expect, it } from "vitest";
import { logOf } from "../../../../../test/harness/stores/team.ts";
import { INSERT } from "../replicas.ts";
import { BOARD, club, firstOf, reading, syncAll, type Member } from "./club.ts";

const OPEN = { state: "open", holders: [] };

/** Ben has edited a row with a new key, and Cara has got only the edit. */
async function overtaken() {
  const { ann, ben, cara, eve } = await club();
  await ben.write(
    { kind: INSERT, fields: { text: "confirmed" } },
    { kind: INSERT, id: "b", fields: { n: 1 } },
  );
  await ann.choose(eve, true);
  await ann.choose(eve, false);
  await syncAll(ann, ben, cara, eve);
  const access = reading(cara.methods.followAccess({ circle: BOARD }));
  expect(await access()).toEqual(OPEN);

  await ben.write({ fields: { text: "edited" } });
  const edit = lastWriteOf(ben);
  await pullRows(cara, ben);
  return { ann, ben, cara, eve, access, edit };
}

function pullRows(member: Member, from: Member) {
  return member.store.ingest(logOf(from.store).slice(1));
}

function lastWriteOf({ store }: Member): string {
  return toHex(sha256(logOf(store).at(-1)!.body));
}

it("waits for the writer, and shows the row when the note arrives", async () => {
  const { ben, cara, access } = await overtaken();
  const waiting = await access();
  expect([waiting.state, waiting.holders.map(({ key }) => toHex(key))]).toEqual([
    "waiting",
    [toHex(ben.key)],
  ]);
  expect(await firstOf(cara.methods.followAccess({ circle: BOARD }))).toEqual(waiting);
  expect(await cara.read()).toEqual({ b: { n: 1 } });

  await cara.pull(ben);
  expect(await access()).toEqual(OPEN);
  expect((await cara.read())["a"]).toEqual({ text: "edited" });
});

it("asks for no admin if the writer has left only the circle", async () => {
  const { ann, ben, cara } = await overtaken();
  await ann.choose(ben, false);
  await cara.pull(ann);
  expect(await firstOf(cara.methods.followAccess({ circle: BOARD }))).toMatchObject({
    state: "waiting",
    holders: [{ isPhrase: false, isInside: true }],
  });
});

it("is lost once the writer is removed, until a revert brings the earlier text back", async () => {
  const { ann, ben, cara, access, edit } = await overtaken();
  await access();
  await ann.device.remove(ben.device);
  await cara.device.pull(ann.device);
  cara.device.cipher.loadedCircles!.noteChange();
  expect(await access()).toEqual({ state: "lost", holders: [] });

  await new Past().revert(cara.store, { writes: [edit], dryRun: false });
  expect((await cara.read())["a"]).toEqual({ text: "confirmed" });
  expect(await access()).toEqual(OPEN);
});

it("deletes an inserted row by a revert, and leaves the others", async () => {
  const { ben, cara, edit } = await overtaken();
  await ben.write({ kind: INSERT, id: "c", fields: { text: "new" } });
  await pullRows(cara, ben);
  const state = async () => (await firstOf(cara.methods.followAccess({ circle: BOARD }))).state;
  await new Past().revert(cara.store, { writes: [edit], dryRun: false });
  expect(await state()).toBe("waiting");

  await new Past().revert(cara.store, { writes: [lastWriteOf(ben)], dryRun: false });
  expect([await state(), await cara.read()]).toEqual(["open", { a: { text: "confirmed" }, b: { n: 1 } }]);
});

it("does not wait for an outsider's value", async () => {
  const { ann, ben, cara } = await club();
  await ben.write({ kind: INSERT, fields: { text: "hello" } });
  await ann.pull(ben);
  await ann.forge({ cells: [{ field: "text", value: JSON.stringify({ $sealed: "A".repeat(120) }) }] });
  await cara.pull(ann);
  expect(await firstOf(cara.methods.followAccess({ circle: BOARD }))).toEqual(OPEN);
});
