/** The commands and edits that the pages of docs/start print. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../run.ts";

const read = (page: string): string => readFileSync(join(root, "docs/start", page), "utf8");

/** Returns the commands of a numbered step, except the one that builds the packages. */
export function commandsOfStep(page: string, step: number): string[] {
  const section = read(page)
    .split("\n## ")
    .find((each) => each.startsWith(`${step}. `));
  const [, block] = /^```sh\n([^]*?)\n```$/m.exec(section ?? "") ?? [];
  if (block === undefined) throw new Error(`step ${step} of ${page} has no commands`);
  return block.split("\n").filter((command) => !command.startsWith("npm run package"));
}

/** Returns the command in a row of the table of other ways to install. */
export function commandTo(purpose: string): string {
  const [, command] = new RegExp(`^\\| ${purpose} \\| \`(.+)\``, "m").exec(read("../run/systems.md")) ?? [];
  if (command === undefined) throw new Error(`systems.md has no command to ${purpose}`);
  return command;
}

/** Returns the first `npm install` of some packages in the prose of a page of docs/build. */
export function installCommandOf(page: string): string {
  const text = readFileSync(join(root, "docs/build", page), "utf8");
  const [, command] = /`(npm install [^`]+)`/.exec(text) ?? [];
  if (command === undefined) throw new Error(`${page} has no command that installs packages`);
  return command;
}

/** Returns the files of the app in `folder` that the diffs of app.md change. A diff belongs to the last file named before it. */
export function editedApp(folder: string): Record<string, string> {
  const files: Record<string, string> = {};
  let file = "";
  for (const [, named, diff] of read("app.md").matchAll(
    /`my-app\/(src\/[\w.-]+)`|^```diff\n([^]*?)^```$/gm,
  )) {
    file = named ?? file;
    if (diff === undefined) continue;
    const without = (sign: RegExp): string => diff.replaceAll(sign, "").replaceAll(/^./gm, "");
    const parts = (files[file] ?? readFileSync(join(folder, file), "utf8")).split(without(/^\+.*\n/gm));
    if (parts.length !== 2) throw new Error(`this diff fits ${parts.length - 1} places in ${file}:\n${diff}`);
    files[file] = parts.join(without(/^-.*\n/gm));
  }
  return files;
}
