import { join } from "node:path";
import { expect, it } from "vitest";
import { withAbsoluteLinks, withoutDeadLinks } from "../../scripts/package/readme-links.ts";
import { publicAddress } from "../../scripts/package/repository.ts";
import { root } from "../../scripts/run.ts";

it.each([
  ["https://example.org/lattice.git", "https://example.org/lattice.git"],
  ["https://user:secret@example.org/lattice.git", "https://example.org/lattice.git"],
  ["git@example.org:team/lattice.git", "https://example.org/team/lattice.git"],
  ["ssh://git@example.org/team/lattice.git", "https://example.org/team/lattice.git"],
  ["/home/someone/lattice", undefined],
  ["", undefined],
])("a package made in a clone of %j names the repository %j", (address, url) => {
  expect(publicAddress(address)).toBe(url);
});

it.each([
  ["[`a`](../../docs/a.md#b)", "[`a`](https://example.org/x/blob/1f/docs/a.md#b)"],
  ["![a](a.png)", "![a](https://example.org/x/raw/1f/apps/cli/a.png)"],
  ["[a](#b) [a](https://example.com) `a[0](b)`\n```\na[0](b)\n```", undefined],
])("the links of %j work in a registry", (text, changed) => {
  const repository = { url: "https://example.org/x.git", commit: "1f" };
  expect(withAbsoluteLinks(text, repository, "apps/cli")).toBe(changed ?? text);
});

it.each([
  ["[Node](../../docs/a.md#b)", "Node (`docs/a.md` in Lattice's source)"],
  ["[`a[0]`](../cli/)", "`a[0]` (`apps/cli` in Lattice's source)"],
  ["![A picture](a.png)", "A picture (`apps/create/a.png` in Lattice's source)"],
  ["[a](../create/template)", "a (`apps/create/template` in Lattice's source)"],
  ["[a](template) [a](#b) [a](https://example.com) `[a](b)`\n```\na[0](b)\n```", undefined],
])("without a public repository, %j has no dead link", (text, changed) => {
  const place = { source: "apps/create", staged: join(root, "apps/create") };
  expect(withoutDeadLinks(text, place)).toBe(changed ?? text);
});
