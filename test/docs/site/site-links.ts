import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";

/** Returns the HTML of each page, by its absolute path. */
export function pagesOf(site: string): Map<string, string> {
  const files = globSync("**/*.html", { cwd: site }).map((path) => join(site, path));
  return new Map(files.map((file) => [file, readFileSync(file, "utf8")]));
}

/** Finds the links that lead to a missing file, to a missing anchor, or to Markdown. */
export function brokenLinks(pages: ReadonlyMap<string, string>): string[] {
  return [...pages].flatMap(([file, html]) =>
    Array.from(html.matchAll(/ (?:href|src)="(?![a-z]+:)([^"]*)"/g), ([, link]) => decodeURI(link!))
      .filter((link) => {
        const [path = "", id] = link.split("#");
        const target = path === "" ? file : resolve(dirname(file), path);
        if (id && !target.endsWith(".svg")) return pages.get(target)?.includes(` id="${id}"`) !== true;
        return target.endsWith(".md") || !(pages.has(target) || existsSync(target));
      })
      .map((link) => `${file}: ${link}`),
  );
}
