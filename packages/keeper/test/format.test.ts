/** The archive has the directory and the keys of a keeper with one team, and a link and a phrase for that team. It must never change. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { utf8 } from "@lattice/model";
import { expect, it } from "vitest";
import { eventually, get, getFile, Hosting, redeem } from "./hosting.ts";

it("serves all of a keeper's directory in format 1", async () => {
  await using hosting = new Hosting();
  const archive = join(import.meta.dirname, "keeper-directory-1.tar.gz");
  execFileSync("tar", ["-xzf", archive, "-C", hosting.directoryOf("")]);
  const { link, phrase } = JSON.parse(readFileSync(hosting.directoryOf("way-in.json"), "utf8"));
  hosting.keeper();
  const phone = await hosting.node("phone");
  expect(await get(await redeem(phone, link, phrase), "in root")).toBe("1");
  await eventually(async () => (await get(phone.open("child"), "later")) === "3");
  const child = phone.open("child");
  expect(child.history.snapshot).toBeDefined();
  expect([await get(child, "covered"), await getFile(phone, child, "file")]).toEqual(["2", utf8("content")]);
  expect(hosting.warnings).toEqual([]);
});
