/** Follows the docs in the app that the starter has created. There each package has its own copy of the types, unlike in the workspace. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../run.ts";
import { readContexts } from "../examples/contexts.ts";
import { exampleErrors } from "../examples/example-errors.ts";
import { exampleModules, folderOf, type ExampleModule } from "../examples/example-modules.ts";
import { findExamples } from "../examples/find-examples.ts";
import { installCommandOf } from "../first-steps.ts";
import { LIBRARIES } from "../library.ts";
import { readManifest } from "../pack.ts";
import { tutorialFiles, tutorialFilesInApp } from "../tutorial.ts";
import { CROSSINGS_PROGRAM } from "./crossings.ts";
import { inFolder, type Use } from "./uses.ts";

const COUNTER = `${folderOf("docs/build/store-types.md")}/counter`;
const HTTP = "docs/reference/http.md";
const EXAMPLES = "my-app/examples";
/** The error in this file shows that tsc has checked the types. */
const WRONG = "wrong.js";

/** The JSON type of the tutorial for store types, in an app. `SCORE_TUTORIAL` has it in a package of its own. */
export const JSON_TYPE_TUTORIAL: Use = {
  files: () => inFolder("my-app", tutorialFilesInApp()),
  command: inShell("my-app", [
    installCommandOf("store-types.md").replace("CHECKOUT", "../lattice"),
    // The testkit records a history only outside CI.
    "CI= BUILD_NUMBER= TF_BUILD= npm test -- src/types.test.ts --test-timeout 300000",
    "test -s src/score.history.json",
    "node_modules/.bin/lattice --embedded --data data --types src/types.ts",
  ]),
  input: "store create score --root --type example:score\nsubmit add=5\nsubmit add=-2\nread\n",
  expected: /Test Files.*1 passed[^]*^3$/m,
};

/** Adds the remaining libraries, and what the docs ask for. One `npm install` costs less than several. */
export const INSTALL_FOR_EXAMPLES: Use = {
  command: inShell("my-app", [
    [
      "npm install",
      ...tarballsBeyondStarter(),
      // The README of @lattice/stream uses it.
      "ws@8.23.4 @types/ws@8.18.2",
      // The docs install this major version, and the workspace has an earlier one.
      "fast-check@5.0.1",
      ...["../reference/http.md", "queries.md"].map((page) =>
        installCommandOf(page).replace("npm install ", ""),
      ),
    ].join(" "),
  ]),
};

/** Type-checks the examples, and every declaration of the installed libraries. */
export const EXAMPLE_TYPES: Use = {
  files: (folder) =>
    inFolder(EXAMPLES, {
      ...Object.fromEntries(allModules().map(({ path, text }) => [path, text])),
      ...inFolder(COUNTER, protoFilesOfTutorial()),
      [`${folderOf(HTTP)}/buf.gen.yaml`]: bufConfiguration(),
      "entries.ts": importsOfAllEntries(folder),
      "crossings.ts": CROSSINGS_PROGRAM,
      [WRONG]: 'import { defineApp } from "@lattice/app"; defineApp({ tables: 1 });',
      "tsconfig.json": JSON.stringify({
        extends: "../tsconfig.json",
        compilerOptions: { allowJs: true, checkJs: true, skipLibCheck: false, skipDefaultLibCheck: true },
        include: ["."],
      }),
    }),
  command: inShell(EXAMPLES, [
    `../node_modules/.bin/lattice-generate ${COUNTER}`,
    `(cd ${folderOf(HTTP)} && cp -R "$CHECKOUT/proto" . && ${bufCommand()})`,
    // tsc also fails for errors in the declarations of others, so `inspect` decides.
    "{ ../node_modules/.bin/tsc --pretty false || true; }",
  ]),
  inspect: (_folder, output) => {
    const errors = exampleErrors(output, allModules());
    const ours = errors.filter((error) => !error.startsWith(WRONG));
    if (ours.length > 0) throw new Error(`the examples have type errors:\n${ours.join("\n")}`);
    if (errors.length === 0) throw new Error(`tsc did not report the error in ${WRONG}: ${output}`);
    return `${findExamples().length} examples that compile`;
  },
};

function tarballsBeyondStarter(): string[] {
  const starter = readFileSync(join(root, "apps/create/template/package.json"), "utf8");
  const missing = LIBRARIES.filter(({ folder }) => !starter.includes(`"@lattice/${folder}"`));
  return missing.map(({ folder }) => `../lattice/dist/lattice-${folder}-${readManifest(root).version}.tgz`);
}

function allModules(): ExampleModule[] {
  return exampleModules(findExamples(), readContexts());
}

function protoFilesOfTutorial(): Record<string, string> {
  return Object.fromEntries(
    Object.entries(tutorialFiles("counter")).filter(([file]) => file.endsWith(".proto")),
  );
}

/** Its first line has the command that uses it. */
function bufConfiguration(): string {
  return /^# buf\.gen\.yaml[^`]*/m.exec(readFileSync(join(root, HTTP), "utf8"))![0];
}

function bufCommand(): string {
  return /npx .*/.exec(bufConfiguration())![0];
}

function importsOfAllEntries(folder: string): string {
  const entries = LIBRARIES.flatMap((library) => {
    const { name, exports } = readManifest(join(folder, "my-app/node_modules/@lattice", library.folder));
    const subpaths = Object.keys(exports as object).filter((subpath) => subpath !== "./package.json");
    return subpaths.map((subpath) => name + subpath.slice(1));
  });
  return entries.map((entry) => `import "${entry}";\n`).join("");
}

function inShell(folder: string, commands: readonly string[]): string[] {
  return ["sh", "-c", [`cd ${folder}`, ...commands].join(" && ")];
}
