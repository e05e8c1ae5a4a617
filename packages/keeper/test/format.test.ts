/** Each archive has the directory and the keys of a keeper with one team, and a link and a phrase for that team. They must never change. */
import { loadIdentity } from "@lattice/kernel";
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { utf8 } from "@lattice/model";
import { expect, it } from "vitest";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { get, getFile, redeem } from "../../../test/harness/nodes/steps.ts";
import { KeeperDirectory } from "../src/index.ts";

function unpack(mesh: Mesh, format: number) {
  const archive = join(import.meta.dirname, `keeper-directory-${format}.tar.gz`);
  execFileSync("tar", ["-xzf", archive, "-C", mesh.directoryOf("")]);
  return JSON.parse(readFileSync(mesh.directoryOf("way-in.json"), "utf8"));
}

async function recoveredFrom(mesh: Mesh, format: number) {
  const { link, phrase, removed } = unpack(mesh, format);
  const keeper = mesh.keeper().start({ signer: loadIdentity(join(mesh.directoryOf("keys"), "keeper")) });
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
  await using mesh = new Mesh();
  const { phone } = await recoveredFrom(mesh, 1);
  await mesh.until(async () => (await get(phone.open("child"), "later")) === "3");
  const child = phone.open("child");
  expect(child.history.snapshot).toBeDefined();
  expect([await get(child, "covered"), await getFile(phone, child, "file")]).toEqual(["2", utf8("content")]);
  expect(mesh.warnings).toEqual([]);
});

it("finds damage that a log of format 1 has had before it gets its checksums", async () => {
  await using mesh = new Mesh();
  unpack(mesh, 1);
  const { directory } = mesh.keeper();
  for (const name of readdirSync(directory, { recursive: true, encoding: "utf8" })) {
    if (!name.endsWith("log.db")) continue;
    // This is in the signed part of a record, so all pages stay in order.
    const file = readFileSync(join(directory, name));
    for (let at = file.indexOf("core:kvstore"); at >= 0; at = file.indexOf("core:kvstore", at))
      file[at]! ^= 1;
    writeFileSync(join(directory, name), file);
  }
  const keeper = mesh.keeper().start({ backupDirectory: mesh.directoryOf("backup") });
  expect([(await keeper.backUp()).problems.length, keeper.figures().damagedTeamCount]).toEqual([1, 1]);
});

it("serves all of a generation in format 2, with its terms and a removal that only its bars have", async () => {
  await using mesh = new Mesh();
  const { keeper, phone, removed } = await recoveredFrom(mesh, 2);
  await mesh.until(async () =>
    expect(await getFile(phone, phone.open("notes"), "file")).toEqual(utf8("content")),
  );
  const disk = new KeeperDirectory({ directory: mesh.keeper().directory, random: mesh.random });
  expect(disk.barsOf(disk.records()[0]!.id).read()).toContainEqual(expect.objectContaining({ key: removed }));
  expect([keeper.operator.accounts(), await keeper.verify(), mesh.warnings]).toMatchObject([
    [{ teamCountMax: 3 }],
    [],
    [],
  ]);
});
