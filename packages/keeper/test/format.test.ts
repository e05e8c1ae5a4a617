/** The archive has the directory and the keys of a keeper with one team, and a link and a phrase for that team. It must never change. */
import { loadIdentity } from "@lattice/kernel";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { utf8 } from "@lattice/model";
import { expect, it } from "vitest";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { get, getFile, redeem } from "../../../test/harness/nodes/steps.ts";

it("serves all of a keeper's directory in format 1", async () => {
  await using mesh = new Mesh();
  const archive = join(import.meta.dirname, "keeper-directory-1.tar.gz");
  execFileSync("tar", ["-xzf", archive, "-C", mesh.directoryOf("")]);
  const { link, phrase } = JSON.parse(readFileSync(mesh.directoryOf("way-in.json"), "utf8"));
  const keyOf = (name: string) => loadIdentity(join(mesh.directoryOf("keys"), name));
  const signer = keyOf("keeper");
  mesh.keeper().start({ signer, tokenKey: keyOf("keeper-tokens").publicKey });
  // The link has the address of another network.
  const phone = await mesh.node("phone", {
    wrap: ({ signer: { publicKey } }) => ({
      transport: mesh.network.attachWithAddresses("phone", publicKey),
    }),
  });
  expect(await get(await redeem(phone, link, phrase), "in root")).toBe("1");
  await mesh.until(async () => (await get(phone.open("child"), "later")) === "3");
  const child = phone.open("child");
  expect(child.history.snapshot).toBeDefined();
  expect([await get(child, "covered"), await getFile(phone, child, "file")]).toEqual(["2", utf8("content")]);
  expect(mesh.warnings).toEqual([]);
});
