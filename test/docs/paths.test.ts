/** The paths of the README. Other tests run their steps. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");
const wordCount = (text: string): number => text.match(/\S+/g)!.length;
const { version } = JSON.parse(read("package.json")) as { version: string };

it("the README has at most 760 words", () => {
  expect(wordCount(read("README.md"))).toBeLessThanOrEqual(760);
});

it.each(["README.md", "packages/kernel/README.md", "packages/runtime/README.md"])(
  "%s names today's tarballs",
  (page) => {
    expect(new Set(read(page).match(/(?<=-)[\d.]+(?=\.tgz)/g))).toEqual(new Set([version]));
  },
);

it("the first path needs only three of the seven nouns", () => {
  const text = read("docs/start/machines.md").replaceAll(/\]\([^)]*\)/g, "");
  const nouns = text.toLowerCase().match(/\b(store|team|member|device|node|account|keeper)(?=s?\b)/g);
  expect(new Set(nouns)).toEqual(new Set(["node", "team", "account"]));
});

describe.each([
  { page: "docs/start/machines.md", firstSuccess: "3. Link the second machine" },
  { page: "docs/start/app.md", firstSuccess: "2. Sync two members" },
  { page: "docs/start/etcd.md", firstSuccess: "3. Write and read" },
])("$page", ({ page, firstSuccess }) => {
  const text = read(page);

  it("reaches its first success within 300 words", () => {
    const sections = text.split("\n## ");
    const last = sections.findIndex((section) => section.startsWith(`${firstSuccess}\n`));
    expect(last).toBeGreaterThan(0);
    expect(wordCount(sections.slice(0, last + 1).join("\n## "))).toBeLessThanOrEqual(300);
  });

  it("names today's tarballs, with paths that npm does not take for repositories on GitHub", () => {
    expect(new Set(text.match(/(?<=-)[\d.]+(?=\.tgz)/g))).toEqual(new Set([version]));
    expect(text).not.toMatch(/ dist\/\S+\.tgz/);
  });
});
