import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, expect, it } from "vitest";
import { buildSite } from "../../../scripts/site/build-site.ts";
import { headingIds } from "../../../scripts/site/heading-ids.ts";
import { findPages } from "../../../scripts/site/pages.ts";
import { Browser, describeInBrowser, expectShown } from "../../web/browser.ts";
import { brokenLinks, pagesOf } from "./site-links.ts";

const SAMPLE = {
  "README.md": "# Root",
  "docs/start/README.md": "# Opening\n[a](../use/zebra.md) [b](../../lib) [c](../internals/decisions)",
  "docs/use/apple.md": "# Apple\nAn okapi eats it.",
  "docs/use/zebra.md": "# Zebra\n## The okapi\nIts relative has `<stripes>`.",
  "docs/cluster/README.md": "# Cluster\n[a](second.md)",
  "docs/cluster/first.md": "# First",
  "docs/cluster/second.md": "# Second",
  "docs/added/new.md": "# New",
  "docs/internals/decisions/0001.md": "# Decision",
  "docs/internals/raft.md": "# Raft",
  "lib/README.md": "# Library\n[a](more/README.md)",
  "lib/more/README.md": "# More",
};

const folder = mkdtempSync(join(tmpdir(), "lattice-site-"));
const sample = join(folder, "sample");
beforeAll(() => {
  for (const [file, text] of Object.entries(SAMPLE)) {
    mkdirSync(dirname(join(sample, file)), { recursive: true });
    writeFileSync(join(sample, file), text);
  }
  buildSite(join(folder, "sample-site"), sample);
  buildSite(join(folder, "site"));
});
afterAll(() => rmSync(folder, { recursive: true }));

it.each(["site", "sample-site"])(
  "all links and anchors of the %s resolve, and none leads to Markdown",
  (site) => {
    const pages = pagesOf(join(folder, site));
    expect([...pages.keys()]).toContain(join(folder, site, "index.html"));
    expect(brokenLinks(pages)).toEqual([]);
    for (const [file, html] of pages) {
      expect(html, file).not.toMatch(/<iframe| src="[a-z]+:|<link[^>]*href="[a-z]+:/);
      expect(html.match(/<h1/g), file).toHaveLength(1);
    }
  },
);

it("the menu follows the folders, then the links of their opening pages, then the alphabet", () => {
  const { menu } = findPages(sample);
  expect(menu.map(({ title, pages }) => `${title}: ${pages.map((page) => page.title).join(", ")}`)).toEqual([
    "start: Opening",
    "use: Zebra, Apple",
    "cluster: Cluster, Second, First",
    "internals: Raft",
    "decisions: Decision",
    "added: New",
    "project: Root",
  ]);
});

it("headings have the same ids as on GitHub", () => {
  const idOf = headingIds();
  expect(idOf("State on disk")).toBe("state-on-disk");
  expect(idOf("`--json` and [more](x.md)")).toBe("--json-and-more");
  expect(idOf("State on disk")).toBe("state-on-disk-1");
});

describeInBrowser("the search", () => {
  const browser = new Browser();

  it("works from disk and by keyboard, and puts headings first", async () => {
    const { page } = await browser.open();
    await page.goto(pathToFileURL(join(folder, "sample-site/cluster/first.html")).href);
    await page.keyboard.type("/OKAPI");
    const results = page.getByRole("search").getByRole("link");
    await expectShown(results.first());
    expect(await results.allTextContents()).toEqual([
      "Zebra › The okapiIts relative has <stripes>.",
      "AppleAn okapi eats it.",
    ]);
    for (const key of ["ArrowDown", "ArrowDown", "Enter"]) await page.keyboard.press(key);
    await page.waitForURL(/use\/apple\.html#apple$/);
    await page.keyboard.type("/okapi gnu");
    await expectShown(page.getByText("Nothing found"));
  });
});
