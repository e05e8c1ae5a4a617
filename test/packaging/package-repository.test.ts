import { expect, it } from "vitest";
import { publicAddress, withAbsoluteLinks } from "../../scripts/package/repository.ts";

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
