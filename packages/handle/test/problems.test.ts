import { kvstore } from "@lattice/kvstore";
import { advice } from "@lattice/model";
import { NodeCore } from "@lattice/node";
import { afterEach, expect, it, onTestFinished, vi } from "vitest";
import { problemOf } from "../src/index.ts";
import { memoryDevices } from "../src/memory/index.ts";
import { put, team, type } from "./team.ts";

afterEach(() => void vi.restoreAllMocks());

it("an error has its code, its data, and advice that works", async () => {
  const [device] = (await team("ann", "ben")).devices;
  expect(await device!.signOut().catch(problemOf)).toMatchObject({
    code: "only-owner",
    data: { team: "notes" },
    advice: [{ kind: "add-device" }, { kind: "hand-over" }, { kind: "force", text: "pass { force: true }" }],
  });
  await device!.signOut({ force: true });
});

it("a status has the advice of a warning without a code", async () => {
  const { ann } = await team("ann");
  vi.spyOn(NodeCore.prototype, "storeWarnings").mockReturnValue([advice("revoke", "remove ben", "ben")]);
  expect((await ann.status()).problems).toMatchObject([
    { code: "other", advice: [{ kind: "revoke", subject: "ben" }] },
  ]);
});

it("a status is not in sync while a member's code gives the same writes other results", async () => {
  let applyCount = 0;
  // Only the author of the first write applies it.
  const flawed: typeof kvstore = {
    ...kvstore,
    apply: (tx, op) => (++applyCount > 1 ? [] : kvstore.apply(tx, op)),
  };
  const world = memoryDevices(["ann", "ben"], { types: [flawed] });
  onTestFinished(() => world.close());
  const ann = await world.devices[0]!.create("notes", { type: flawed });
  const ben = await world.devices[1]!.join(await ann.invite(), { type: flawed });
  await put(ann, "k");
  await world.settled();
  for (const [handle, member] of [
    [ann, "ben"],
    [ben, "ann"],
  ] as const)
    expect(await handle.status()).toMatchObject({
      isInSync: false,
      problems: expect.arrayContaining([
        expect.objectContaining({ code: "states-differ", data: { member } }),
      ]) as unknown,
    });
});

it("a handle has the warnings of its join", async () => {
  vi.spyOn(console, "warn").mockReturnValue();
  const world = memoryDevices(["ann", "ben", "phone"], { types: [kvstore] });
  onTestFinished(() => world.close());
  const [ann, ben, phone] = world.devices;
  const notes = await ann!.create("notes", type);
  const phrase = await ben!.newPhrase();
  await ben!.join(await notes.invite(), { ...type, phrase });
  // The phrase is Ben's, so it cannot cover a device of Ann.
  const joined = await phone!.join(await notes.addDevice(), { ...type, phrase });
  expect([notes.joinProblems, joined.joinProblems]).toMatchObject([[], [{ code: "other" }]]);
});
