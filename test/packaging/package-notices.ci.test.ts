import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { thirdPartyNotices } from "../../scripts/package/notices.ts";
import { temporaryDirectory } from "../harness/temporary-directory.ts";

function noticesOf(license: string | undefined, text?: string): string {
  const folder = temporaryDirectory();
  writeFileSync(join(folder, "package.json"), JSON.stringify({ name: "a", version: "1", license }));
  if (text !== undefined) writeFileSync(join(folder, "LICENSE"), text);
  return thirdPartyNotices([folder]);
}

it.each([
  ["ISC", "Permission to use, copy", /^a 1 \(ISC\)\n\nPermission to use, copy\n$/],
  ["MIT", undefined, /authors of a[^]*Permission is hereby granted/],
  ["(MIT OR Apache-2.0)", "See our site.", /See our site[^]*Grant of Patent License/],
])("a package under %s with the file %j gets a whole licence", (license, text, expected) => {
  expect(noticesOf(license, text)).toMatch(expected);
});

it.each(["ISC", "MIT AND Zlib", undefined])("a package under %s without its text is refused", (license) => {
  expect(() => noticesOf(license, "See our site.")).toThrow("has no licence text");
});
