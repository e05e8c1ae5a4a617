/**
 * `pnpm site [FOLDER]`: builds the documentation as static pages, by default in `docs/dist`. They work from
 * disk, and only the search and the menu of the TypeScript reference need scripts.
 */
import { join, resolve } from "node:path";
import { buildSite } from "./site/build-site.ts";
import { root } from "./run.ts";
import { addTypeScriptReference } from "./typedoc/typescript-reference.ts";

const folder = resolve(process.argv[2] ?? join(root, "docs/dist"));
const pageCount = buildSite(folder);
await addTypeScriptReference(folder);
console.log(`${folder}: ${pageCount} pages, and the TypeScript reference`);
