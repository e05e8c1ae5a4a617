/** The handle of a team whose data is in a child store. */
import { mapOf } from "@lattice/kvstore";
import { utf8 } from "@lattice/model";
import { expect, it } from "vitest";
import { first, get, keyOf, put, team, type } from "./team.ts";

const windowed = { ...type, create: true, window: "30d" };

it("reads and writes the data child, and lists only other children", async () => {
  const { ann, ben, settled } = await team("ann", "ben");
  const data = await ann.child("team-data", windowed);
  const other = await ann.child("data", windowed);
  await put(ann, "rent", "900");
  await settled();
  expect(await Promise.all([data, ben, other].map((each) => get(each, "rent")))).toEqual([
    "900",
    "900",
    undefined,
  ]);
  expect(await ben.children()).toMatchObject([{ name: "data" }]);
  expect((await ben.child("team-data", type)).id).toBe(data.id);
  expect([(await ben.dataChild())?.id, await other.dataChild()]).toEqual([data.id, undefined]);
});

it("says who holds the writes and files of the data child, and erases that", async () => {
  const { ann, ben, settled } = await team("ann", "ben");
  const data = await ann.child("team-data", windowed);
  const file = await ann.uploadFile(new Blob(["lease".repeat(200_000)]));
  await ann.client.put({ key: utf8("lease"), file });
  for (const key of "abcdefg") await put(ann, key);
  await settled();
  expect(await first(ann.watchHoldings())).toEqual(await first(data.watchHoldings()));
  expect(await ann.fileHolders([file])).toEqual([[await keyOf(ben)]]);
  await Promise.all([ann.erase(), put(ann, "during")]);
  await settled();
  expect([(await ben.downloadFile(file)).size, await get(ben, "during")]).toEqual([1_000_000, "v"]);
});

it("continues a watch in a data child that another member creates", async () => {
  const { ann, ben, part, join, settled } = await team("ann", "ben");
  await put(ann, "old");
  await settled();
  const changes = mapOf(ben.client).watch();
  expect((await changes.next()).value).toMatchObject({ key: "old" });
  part("ben");
  await ann.child("team-data", windowed);
  await put(ann, "new");
  join();
  expect(await first(changes, ({ key }) => key === "new")).toMatchObject({ value: "v" });
});

it("ends a join only when the data has arrived", async () => {
  const { ann, ben, devices, part, settled } = await team("ann", "ben");
  await ann.child("team-data", windowed);
  await put(ann, "rent", "900");
  await settled();
  await ben.forget();
  const again = await devices[1]!.join(await ann.invite(), type);
  part("ben");
  expect(await get(again, "rent")).toBe("900");
});
