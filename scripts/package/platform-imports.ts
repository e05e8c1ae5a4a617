/** A library that runs in Node and in browsers keeps the conditional imports of `model`, so that Node hashes natively. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { bundle, type Bundled } from "../bundle/bundle.ts";
import { root } from "../run.ts";

/** Bundles both variants of each such import that `files` use. Returns the field `imports`, and the bundled packages. */
export async function bundlePlatformImports(
  { files }: Bundled,
  { name, outdir }: { readonly name: string; readonly outdir: string },
): Promise<{ imports: Record<string, object>; packages: string[] }> {
  const texts = files.filter((file) => file.endsWith(".js")).map((file) => readFileSync(file, "utf8"));
  const used = new Set(
    texts.flatMap((text) => [...text.matchAll(/ "#(\w+)";$/gm)].map((match) => match[1]!)),
  );
  const imports: Record<string, object> = {};
  const packages: string[] = [];
  for (const folder of used) {
    for (const variant of ["browser", "node"]) {
      const entries = { [`${folder}-${variant}`]: join(root, "packages/model/src", folder, `${variant}.ts`) };
      packages.push(
        ...(await bundle({ name, entries, outdir, isForBrowsers: true, withSources: true })).packages,
      );
    }
    const withoutNode = `./dist/${folder}-browser.js`;
    imports[`#${folder}`] = {
      "react-native": withoutNode,
      browser: withoutNode,
      default: `./dist/${folder}-node.js`,
    };
  }
  return { imports, packages };
}
