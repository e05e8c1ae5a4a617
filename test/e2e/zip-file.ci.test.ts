/** The archive of an account's export, in the programs that people open it with. */
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { ZipFile } from "../../packages/sdk/app/src/account/zip-file.ts";
import { temporaryDirectory } from "../harness/temporary-directory.ts";

const PATHS = {
  "Küche 家🕊.pdf": "Küche 家🕊.pdf",
  "ku\u0308che 家🕊.pdf": "küche 家🕊 (2).pdf",
  ας: "ας",
  ασ: "ασ (2)",
  "../a\\b:\ud800\uffff": "__a_b___",
  "nul.tar.gz": "_nul.tar.gz",
  "": "_",
  [`a${"🕊".repeat(99)}.png`]: `a${"🕊".repeat(49)}.png`,
  [`${"a".repeat(99)} b`]: `${"a".repeat(99)}_`,
};

it.each([
  ["unzip", "all.zip"],
  ["python3", "-m zipfile -e all.zip ."],
])("is unpacked by %s, with names that every system can hold", async (program, words) => {
  const zip = new ZipFile();
  const cwd = temporaryDirectory();
  const paths = Object.keys(PATHS).map((name) => zip.reserve(name));
  expect(paths).toEqual(Object.values(PATHS));
  for (const path of paths) zip.add(path, { compress: false }).push(Buffer.from(path), true);
  const bytes = await zip.end().bytes();
  expect(bytes[8], "the method that readers of a stream need").toBe(8);
  writeFileSync(join(cwd, "all.zip"), bytes);
  execFileSync(program, words.split(" "), { cwd, env: { ...process.env, LC_ALL: "C.UTF-8" } });
  expect(paths.map((path) => readFileSync(join(cwd, path), "utf8"))).toEqual(paths);
});
