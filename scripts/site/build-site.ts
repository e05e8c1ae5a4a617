import { cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { Marked } from "marked";
import { root as repository, toSlashes } from "../run.ts";
import { headingIds } from "./heading-ids.ts";
import { findPages, pathOf, type Page, type Section } from "./pages.ts";
import { STYLE } from "./style.ts";

/** Empties the folder and returns the number of pages. */
export function buildSite(folder: string, root = repository): number {
  rmSync(folder, { recursive: true, force: true });
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  };
  const { pages, menu } = findPages(root);
  const index = pages.flatMap((page) => {
    const hrefOf = (path: string) => toSlashes(relative(dirname(join(folder, pathOf(page.file))), path));
    for (const { token, file } of page.links) {
      const source = join(root, file);
      const inSite = join(folder, pathOf(file));
      if (token.type === "image") cpSync(source, inSite);
      // Source code stays in the repository.
      const target = token.type === "image" || pages.some((each) => each.file === file) ? inSite : source;
      token.href = token.href.replace(/^[^#]*/, () => hrefOf(target));
    }
    const article = articleHtml(page);
    write(pathOf(page.file), pageHtml(page, { article, menu, to: (path) => hrefOf(join(folder, path)) }));
    return indexEntries(page, article);
  });
  write("style.css", STYLE);
  // A page on disk may load a script, but may not fetch JSON.
  write("search-index.js", `globalThis.searchIndex = ${JSON.stringify(index)};\n`);
  cpSync(join(import.meta.dirname, "search.js"), join(folder, "search.js"));
  return pages.length;
}

interface PageParts {
  readonly article: string;
  readonly menu: readonly Section[];
  /** Returns the link from this page to a path of the site. */
  readonly to: (path: string) => string;
}

function pageHtml(page: Page, { article, menu, to }: PageParts): string {
  const entry = ({ file, title }: Page) =>
    `<li><a href="${to(pathOf(file))}"${file === page.file ? ' aria-current="page"' : ""}>${escapeHtml(title)}</a></li>`;
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeHtml(page.title)} · Lattice</title>
<link rel="stylesheet" href="${to("style.css")}">
<script src="${to("search.js")}" defer></script>
</head>
<body>
<header>
<a class="name" href="${to("index.html")}">Lattice</a>
<form role="search" hidden><input type="search" aria-label="Search" placeholder="Search (press /)"><ol aria-live="polite"></ol></form>
<a class="menu" href="#site-menu">Menu</a>
</header>
<main>
${article}
</main>
<nav id="site-menu" aria-label="Pages">
${menu.map(({ title, pages }) => `<h2>${title}</h2>\n<ul>\n${pages.map(entry).join("\n")}\n</ul>`).join("\n")}
</nav>
</body>
</html>
`;
}

function articleHtml(page: Page): string {
  const idOf = headingIds();
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth, text }) {
        return `<h${depth} id="${idOf(text)}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
      },
    },
  });
  // Only a table scrolls, not the page.
  return marked
    .parser(page.tokens)
    .replaceAll(/<table>[^]*?<\/table>/g, '<div class="table" tabindex="0">$&</div>');
}

/** Returns an entry for each heading, with the text below it. */
function indexEntries({ file, title }: Page, article: string): object[] {
  const parts = article.matchAll(/<h\d id="(.*?)">(.*)<\/h\d>([^]*?)(?=<h\d id=|$)/g);
  return Array.from(parts, ([, id, heading, text]) => ({
    href: `${pathOf(file)}#${id}`,
    title,
    heading: textOf(heading!),
    text: textOf(text!),
  }));
}

const ENTITIES: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', "#39": "'" };

function textOf(html: string): string {
  return html
    .replaceAll(/<[^>]*>/g, "")
    .replaceAll(/&(#?\w+);/g, (entity, name: string) => ENTITIES[name] ?? entity)
    .replaceAll(/\s+/g, " ")
    .trim();
}

function escapeHtml(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
}
