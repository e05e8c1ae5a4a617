import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { buildSite } from "../../../scripts/site/build-site.ts";
import { addTypeScriptReference } from "../../../scripts/typedoc/typescript-reference.ts";
import { brokenLinks, pagesOf } from "./site-links.ts";

it("the site leads to a reference with comments and examples, whose links resolve", async () => {
  const site = mkdtempSync(join(tmpdir(), "lattice-reference-"));
  onTestFinished(() => rmSync(site, { recursive: true }));
  buildSite(site);
  await addTypeScriptReference(site);
  const pages = pagesOf(site);
  const page = (path: string): string | undefined => pages.get(join(site, `${path}.html`));

  expect(page("index")).toContain('href="reference/typescript.html"');
  for (const name of ["app", "react", "browser", "runtime", "kernel"])
    expect(page("reference/typescript")).toContain(`href="../typescript/modules/_lattice_${name}.html"`);
  for (const text of ["Adds a row.", "Buy milk", 'reference/typescript.html">Back'])
    expect(page("typescript/interfaces/_lattice_app.Table")).toContain(text);
  expect(brokenLinks(pages)).toEqual([]);
});
