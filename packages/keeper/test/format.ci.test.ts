/** Each archive has the directory and the keys of a keeper with one team, and a link and a phrase for that team. They must never change. */
import { directoryPlace, loadIdentity } from "@lattice/kernel";
import { execFileSync } from "node:child_process";
import { cpSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { utf8 } from "@lattice/model";
import { expect, it } from "vitest";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { get, getFile, redeem } from "../../../test/harness/nodes/steps.ts";
import { KeeperDirectory, type Keeper } from "../src/index.ts";

function unpack(mesh: Mesh, format: number) {
  const archive = join(import.meta.dirname, `keeper-directory-${format}.tar.gz`);
  execFileSync("tar", ["-xzf", archive, "-C", mesh.directoryOf("")]);
  return JSON.parse(readFileSync(mesh.directoryOf("way-in.json"), "utf8"));
}

function start(mesh: Mesh): Keeper {
  const signer = loadIdentity(join(mesh.directoryOf("keys"), "keeper"));
  return mesh.keeper().start({ signer, backupDirectory: mesh.directoryOf("backup") });
}

async function recoveredFrom(mesh: Mesh, format: number) {
  const { link, phrase, removed } = unpack(mesh, format);
  const keeper = start(mesh);
  // The link has the address of another network.
  const phone = await mesh.node("phone", {
    wrap: ({ signer: { publicKey } }) => ({
      transport: mesh.network.attachWithAddresses("phone", publicKey),
    }),
  });
  expect(await get(await redeem(phone, link, phrase), "in root")).toBe("1");
  return { keeper, phone, removed };
}

it("serves all of a keeper's directory in format 1", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { phone } = await recoveredFrom(mesh, 1);
  await mesh.until(async () => (await get(phone.open("child"), "later")) === "3");
  const child = phone.open("child");
  expect(child.history.snapshot).toBeDefined();
  expect([await get(child, "covered"), await getFile(phone, child, "file")]).toEqual(["2", utf8("content")]);
  expect(mesh.warnings).toEqual([]);
});

it("verifies a team of format 1, and replaces its backup from before the update", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  unpack(mesh, 1);
  const directory = mesh.directoryOf("backup");
  cpSync(mesh.keeper().directory, directory, { recursive: true });
  const keeper = start(mesh);
  expect(await keeper.backUp()).toMatchObject({ teamCount: 1, problems: [] });
  expect(new KeeperDirectory({ directory, random: mesh.random }).records()).toMatchObject([
    { isChecked: true },
  ]);
  expect([await keeper.verify(), mesh.warnings]).toEqual([[], []]);
});

// The opening of a store notices a damaged body, but only the check reads the signatures.
it.each([
  { part: "genesis", record: 0, offset: -1, foundCount: 0 },
  { part: "last signature", record: -1, offset: 41, foundCount: 2 },
])("finds damage to the $part that each log of format 1 has had before its checksums", async (damage) => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  unpack(mesh, 1);
  for (const store of globSync(join(mesh.keeper().directory, "teams/*/stores/*"))) {
    const log = directoryPlace(store).openLog();
    const row = Buffer.from([...log.table("witness").range({})].at(damage.record)![1]);
    await log.close();
    const path = join(store, "intentions/log.db");
    const file = readFileSync(path);
    for (let at = file.indexOf(row); at >= 0; at = file.indexOf(row, at))
      file[at + ((row.length + damage.offset) % row.length)]! ^= 1;
    writeFileSync(path, file);
  }
  const keeper = start(mesh);
  const { problems } = await keeper.backUp();
  expect(problems).toMatchObject([{ text: expect.stringContaining("waits for its members") }]);
  expect(keeper.figures().damagedTeamCount).toBe(1);
  expect(mesh.warnings.filter((line) => line.includes("damaged before the update"))).toHaveLength(
    damage.foundCount,
  );
});

it("serves all of a generation in format 2, with its terms and a removal that only its bars have", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { keeper, phone, removed } = await recoveredFrom(mesh, 2);
  await mesh.until(async () =>
    expect(await getFile(phone, phone.open("notes"), "file")).toEqual(utf8("content")),
  );
  const disk = new KeeperDirectory({ directory: mesh.keeper().directory, random: mesh.random });
  expect(disk.barsOf(disk.records()[0]!.id).read()).toContainEqual(expect.objectContaining({ key: removed }));
  expect([await keeper.operator.accounts(), await keeper.verify(), mesh.warnings]).toMatchObject([
    [{ teamCountMax: 3 }],
    [],
    [],
  ]);
});
