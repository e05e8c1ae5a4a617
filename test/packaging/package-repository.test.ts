import { expect, it } from "vitest";
import { repositoryAt } from "../../scripts/package/repository.ts";

it.each([
  ["https://example.org/lattice.git", "git+https://example.org/lattice.git"],
  ["https://user:secret@example.org/lattice.git", "git+https://example.org/lattice.git"],
  ["git@example.org:team/lattice.git", "git+https://example.org/team/lattice.git"],
  ["ssh://git@example.org/team/lattice.git", "git+https://example.org/team/lattice.git"],
  ["/home/someone/lattice", undefined],
  ["", undefined],
])("a package made in a clone of %j names the repository %j", (address, url) => {
  expect(repositoryAt(address)?.url).toBe(url);
});
