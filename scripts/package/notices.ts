/** The licence notices of the packages whose code we pass on. */
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { root } from "../run.ts";

/** For packages that only name their licence, or link to it. If they offer a choice, the first one here applies. */
const STANDARD_TEXTS: Readonly<Record<string, string>> = {
  "Apache-2.0": "scripts/package/licences/Apache-2.0.txt",
  MIT: "scripts/package/licences/MIT.txt",
  "MPL-2.0": "LICENSE",
};

/** The words with which MIT, ISC, BSD, Apache and MPL grant their rights. A mere reference to a licence lacks them. */
const GRANT = /permission is hereby granted|permission to use, copy|redistribution and use|hereby grants/i;

/** The licences of code that a package has taken from others. In a script, that is the first comment. */
const INNER_LICENCES: Readonly<Record<string, readonly string[]>> = {
  "@protobuf-ts/runtime": ["build/es2015/goog-varint.js", "build/es2015/protobufjs-utf8.js"],
  koffi: ["vendor/node-addon-api/LICENSE.md"],
  lmdb: [
    "dependencies/lmdb/libraries/liblmdb/COPYRIGHT",
    "dependencies/lmdb/libraries/liblmdb/LICENSE",
    "dependencies/lz4/lib/LICENSE",
  ],
};

interface Licensed {
  readonly name: string;
  readonly version: string;
  readonly license?: string;
  readonly author?: string | { readonly name: string };
}

interface Notice {
  readonly paragraphs: readonly string[];
  /** The standard text that it refers to. */
  readonly standard?: string;
}

/** The folders are relative to the repository. Throws if the text of a licence is missing. */
export function thirdPartyNotices(folders: readonly string[]): string {
  const notices = folders.map((folder) => noticeOf(resolve(root, folder)));
  const own = new Set(notices.map(({ paragraphs }) => paragraphs.join("\n\n")));
  const shared = Object.entries(STANDARD_TEXTS)
    .filter(([licence]) => notices.some(({ standard }) => standard === licence))
    .map(([licence, file]) => `The text of ${licence}\n\n${licenceIn(join(root, file))}`);
  return `${[...[...own].toSorted(), ...shared].join(`\n\n${"-".repeat(80)}\n\n`)}\n`;
}

function noticeOf(folder: string): Notice {
  const manifest = readFileSync(join(folder, "package.json"), "utf8");
  const { name, version, license = "no licence named", author } = JSON.parse(manifest) as Licensed;
  const title = `${name} ${version} (${license})`;
  const files = readdirSync(folder).filter((file) => /^(licen[cs]e|notice|copying|copyright)/i.test(file));
  const texts = [...files.toSorted(), ...(INNER_LICENCES[name] ?? [])].map((file) =>
    licenceIn(join(folder, file)),
  );
  if (texts.some((text) => GRANT.test(text.replace(/\s+/g, " ")))) return { paragraphs: [title, ...texts] };

  const choices = license
    .replace(/^\(|\)$/g, "")
    .replaceAll(" ", "-")
    .split("-OR-");
  const standard = Object.keys(STANDARD_TEXTS).find((licence) => choices.includes(licence));
  if (standard === undefined)
    throw new Error(
      `${title} has no licence text: add it in scripts/package/notices.ts, or use another package`,
    );
  const by = (typeof author === "object" ? author.name : author) || `the authors of ${name}`;
  const reference = `By ${by}. Used under ${standard}, whose text is at the end of this file.`;
  return { paragraphs: [title, ...texts, reference], standard };
}

function licenceIn(path: string): string {
  const text = readFileSync(path, "utf8");
  return (path.endsWith(".js") ? /^(\/\/.*\n)+/.exec(text)![0].replace(/^\/\/ ?/gm, "") : text).trim();
}
