/** With accounts, the id of a person is the key of their phrase, and so belongs to none of their devices. */
import { expect, it } from "vitest";
import { clubInMemory } from "../circles/club.ts";

it("takes the id of a person in every call that takes a member", async () => {
  const { ann, ben, cara, settled } = await clubInMemory();
  const { id, key } = await ben.me.ready();
  expect(id).not.toBe(key);
  const roles = async (): Promise<string[]> => {
    await settled();
    return (await ann.members.ready()).map(({ name, role }) => `${name} ${role}`).sort();
  };

  await ann.setRole(id, "admin");
  await ann.setRole((await cara.me.ready()).id.slice(0, 12), "reader");
  expect(await roles()).toEqual(["ann owner", "ben admin", "cara reader"]);
  await ann.notify([id], { title: "Hello" });
  await expect(cara.handOver(id)).rejects.toMatchObject({ code: "permission-denied" });
  await ann.circle("board").remove(id);

  await ann.remove(id);
  expect(await roles()).toEqual(["ann owner", "cara reader"]);
  expect(await ann.keepWrites(id)).toBe(0);
  await ann.readmit(id, { role: "writer" });
  expect(await roles()).toEqual(["ann owner", "ben writer", "cara reader"]);
});
