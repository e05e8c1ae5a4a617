import type { Store } from "@lattice/kernel";
import { formatStoreId, say } from "@lattice/model";
import { Role } from "@lattice/systemstore";
import { expect, it } from "vitest";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { createChild, createRoot, share } from "../../../test/harness/nodes/steps.ts";

const idOf = ({ id }: Store): string => formatStoreId(id);
const rename = (store: Store, name: string): Promise<unknown> =>
  store.submitSystem({ oneofKind: "setName", setName: { name } });

it("finds a store by its path, the end of its path, or ids within it", async () => {
  await using mesh = new Mesh();
  const ann = await mesh.node("ann");
  const team = await createRoot(ann, "team");
  const home = await createRoot(ann, "home");
  const ours = await createChild(ann, team, "photos");
  const mine = await createChild(ann, home, "photos");
  const nameless = await createChild(ann, ours, "");
  const deep = await createChild(ann, nameless, "a/b");
  const short = idOf(nameless).slice(0, 8);
  const paths = {
    "team/photos": ours,
    "home/photos": mine,
    [`${idOf(home)}/photos`]: mine,
    [`photos/${short}`]: nameless,
    [`team/photos/${short}/a/b`]: deep,
    "a/b": deep,
  };
  for (const [path, store] of Object.entries(paths)) expect(idOf(ann.open(path)), path).toBe(idOf(store));
  for (const path of ["team/", "/", "team//photos", "eam/photos", "team/a/b", ""])
    expect(() => ann.resolve(path), path).toThrow(/no store/);
  expect(() => ann.resolve("team/fotos")).toThrow('did you mean "team/photos"');
  expect(() => ann.resolve("photos")).toThrow(
    `"photos" could be team/photos (${idOf(ours)}) or home/photos (${idOf(mine)}): choose one by its path or id`,
  );
  expect(ann.nameClashes.of(ann.entryOf(mine))).toEqual([
    '2 stores are named "photos" (team/photos, home/photos): select one by its path',
  ]);
  expect(ann.warnings()).toEqual([]);

  const slashed = await createRoot(ann, "team/photos");
  expect(idOf(ann.open("team/photos"))).toBe(idOf(slashed));
  expect(ann.nameClashes.of(ann.entryOf(slashed)).map((line) => say(line))).toEqual([
    expect.stringContaining(idOf(ours)),
  ]);
});

it("reports two children that got one name through sync, until one is renamed or destroyed", async () => {
  await using mesh = new Mesh();
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  const team = await createRoot(ann, "team");
  const his = await share(ann, team, ben, Role.ADMIN);
  mesh.cut(ann, ben);
  const first = await createChild(ann, team, "docs");
  const second = await createChild(ben, his, "docs");
  mesh.heal(ann, ben);
  await ann.sync(team);
  await mesh.until(() => ann.entries().length === 3);
  const below = (text: string): string => formatStoreId(ann.resolveBelow(ann.entryOf(team), text)!.row.id);
  expect(() => ann.resolve("team/docs")).toThrow("choose one by its id");
  expect(() => below("docs")).toThrow(`team/docs (${idOf(first)}) or team/docs (${idOf(second)})`);
  expect(below(idOf(second))).toBe(idOf(second));
  expect(ann.warnings().map((each) => say(each))).toEqual([
    `2 stores are named "team/docs" (${idOf(first)}, ${idOf(second)}): rename one of them`,
  ]);
  await rename(first, "drafts");
  expect([ann.warnings(), below("drafts")]).toEqual([[], idOf(first)]);
  await rename(first, "docs");
  await ann.lifecycle.setStatus(ann.entryOf(first), "destroyed");
  expect([ann.warnings(), below("docs"), idOf(ann.open("team/docs"))]).toEqual([
    [],
    idOf(second),
    idOf(second),
  ]);
});

it("chooses children by their present or their first name", async () => {
  await using mesh = new Mesh();
  const ann = await mesh.node("ann");
  const team = await createRoot(ann, "team");
  await rename(await createChild(ann, team, "photos"), "pictures");
  for (const pattern of ["photos", "pic*"]) {
    await ann.lifecycle.syncChildren(team, pattern);
    expect(ann.lifecycle.childrenOf(team)).toMatchObject([
      { name: "pictures", firstName: "photos", isWanted: true },
    ]);
    await expect(ann.lifecycle.delete(ann.resolve("pictures"), { force: true })).rejects.toThrow("in use");
  }
});
