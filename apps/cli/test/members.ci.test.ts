/** How the command line chooses stores and completes members, on real nodes in this process. */
import { daemon } from "@lattice/proto";
import { expect, test } from "vitest";
import { parseMomentMs } from "../src/line/moment.ts";
import { plainPaint } from "../src/print/paint.ts";
import { roleChangeLines } from "../src/print/role-change.ts";
import { RealNode } from "./real-node.ts";

test("a store that is not in use is the default only if it is the only root", async () => {
  const node = await RealNode.serving("ann");
  await node.answer("store create old");
  expect(await node.answer("store archive")).toBe('"old" is archived');
  expect(await node.answer("store status")).toMatch(/status +archived: ann has archived/);
  expect((await node.run("store create new")).err).toContain("the new one is a root store");
  await node.answer("put k v");
  expect(await node.answer("store list")).toMatch(/^ {2}\w+ +old .*\(archived\)$/m);
  expect(await node.answer("store list")).toMatch(/^\* \w+ +new /m);
  expect((await node.run("store destroy --yes")).err).toContain("name the one that you mean");
  expect((await node.run("--store old store create child")).err).toContain("store unarchive");

  await node.answer("store destroy old --yes");
  await node.answer("store create old --root");
  await node.answer("--store old put k v");
});

test("a script continues above a destroyed store, and has no store after deleting the selected one", async () => {
  const node = await RealNode.serving("ann");
  const script = [
    "create top",
    "create a",
    "destroy --yes",
    "create b",
    "list",
    "destroy --yes",
    "delete --yes",
    "status",
  ];
  const { out, err } = await node.run("-", { input: script.map((line) => `store ${line}\n`).join("") });
  expect(err).toMatch(/the new one goes below top[^]*line 8: no store is selected/);
  expect(out).toMatch(/^\* [├└]─ \w+ +b /m);
});

test("a revocation since a time offers to keep those that the member has admitted", async () => {
  const [ann, ben, cara] = await Promise.all([
    RealNode.serving("ann"),
    RealNode.serving("ben"),
    RealNode.serving("cara"),
  ]);
  await ann.answer("store create team");
  await ann.answer("store sync-children none");
  await ben.joinWithoutAccount(await ann.answer("peer invite --role admin"));
  await cara.answer(`team join ${await ben.answer("peer invite")}`);
  await ben.answer("store create photos");
  for (const node of [cara, ben, ann]) await node.answer("store sync");
  await ann.answer("peer invite");

  const plan = await ann.answer("peer revoke ben --since 1h --dry-run");
  expect(plan).toMatch(/^ben: admin -> not a member\nsince .*\nwrites +team: \d+ cut\n/);
  expect(plan).toMatch(/no cut +photos: writes of ben count until/);
  expect(plan).toMatch(/admitted +cara loses the role writer; --keep-admitted keeps it\ninvites +1 open/);
  const done = await ann.answer("peer revoke ben --since 1h --keep-admitted --yes --json");
  expect(JSON.parse(done)).toMatchObject({ name: "ben", role_to: "" });

  const complete = (words: string): Promise<string> => ann.answer(`__complete fish ${words}`);
  expect(await complete("peer revoke ")).toBe("ann\towner\ncara\twriter");
  expect(await complete("peer readmit ")).toBe("ben\tremoved");
  expect(await complete("peer role cara w")).toMatch(/^writer/);
  expect(await complete("store sync-children n")).toMatch(/^none/);
});

test("a dry run names the writes that this node lacks", () => {
  const plan = daemon.RoleReply.create({
    name: "ben",
    roleFrom: "writer",
    cuts: [{ name: "team", keptCount: 4n, elsewhereCount: 2n, onlyMemberCount: 1n }],
  });
  expect(
    roleChangeLines(plan, { sinceMs: 0, keepAdmitted: false, isDone: false, paint: plainPaint }),
  ).toEqual([
    "ben: writer -> not a member",
    "writes  team: 4 kept",
    '        team: 2 cut that only other members hold; run "store sync" on that store first to keep them',
    "        team: 1 cut that only ben holds",
    "        any others are cut",
  ]);
});

test("a time is a duration before now, or a date in the past", () => {
  const nowMs = Date.parse("2026-03-14T12:00Z");
  expect(parseMomentMs("2h", nowMs)).toBe(Date.parse("2026-03-14T10:00Z"));
  expect(parseMomentMs("2026-03-14T09:30+01:00", nowMs)).toBe(Date.parse("2026-03-14T08:30Z"));
  expect(parseMomentMs("2026-03-01", nowMs)).toBe(new Date(2026, 2, 1).getTime());
  expect(parseMomentMs("9999w", nowMs)).toBe(1);
  for (const text of ["1", "2026", "March 1", "2026-02-31", "2026-13-01", "2026-03-01T25:00"])
    expect(() => parseMomentMs(text, nowMs)).toThrow("is not a time");
  expect(() => parseMomentMs("2026-03-16", nowMs)).toThrow("in the future");
});

test("advice names the store that it is about, if that is not the selected one", async () => {
  const node = await RealNode.serving("ann");
  for (const line of ["team", "photos --store team", "deep --store photos"])
    await node.answer(`store create ${line}`);
  await node.client.store.putChunk({ store: "deep", data: new Uint8Array(2048) });
  const { err } = await node.run("--store team store files --fetch on-demand --free --drop");
  expect(err.match(/^.*child store.*$/gm)).toEqual([
    expect.stringMatching(/a child store has 2.* KiB of files: repeat this with --store deep$/),
  ]);

  await node.answer("store archive photos");
  expect((await node.run("store unarchive deep")).err).toContain('an admin can run "store unarchive photos"');
});
