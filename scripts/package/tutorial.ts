/** The files and sessions of the tutorial for store types. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../run.ts";

type Files = Readonly<Record<string, string>>;

const read = (): string => readFileSync(join(root, "docs/build/store-types.md"), "utf8");

/** The files of one package. Each has a line with only its path in backquotes and a colon, then its text. */
export function tutorialFiles(folder: "score" | "counter"): Files {
  const blocks = [...read().matchAll(/^`(\w+)\/([\w./-]+)`:\n\n```\w+\n([^]*?)^```$/gm)];
  return Object.fromEntries(blocks.flatMap(([, at, file, text]) => (at === folder ? [[file!, text!]] : [])));
}

/** The text of `score/src/index.ts` that releases the second version. */
export function secondIndex(): string {
  return /`score\/src\/index\.ts` to `(.+?)`/.exec(read())![1]!;
}

/** The score and its test as files of an app, which imports from `@lattice/app/store`. */
export function tutorialFilesInApp(): Files {
  const score = tutorialFiles("score");
  const moved = (file: string): string =>
    score[file]!.replace("@lattice/store", "@lattice/app/store").replace(
      /"(\.\/score|\.\.\/src\/index)\.ts"/,
      '"./types.ts"',
    );
  const blocks = [...read().matchAll(/^```ts\n\/\/ (\S+)\n([^]*?)^```$/gm)];
  return {
    "src/types.ts": moved("src/score.ts"),
    "src/types-2.ts": moved("src/score-2.ts"),
    "src/types.test.ts": moved("test/score.test.ts"),
    ...Object.fromEntries(blocks.map(([, file, text]) => [file!, text!])),
  };
}

/** The lines of each session at the prompt. */
export function tutorialSessions(): string[][] {
  return Array.from(read().matchAll(/^```text\n([^]*?)\n```$/gm), ([, text]) => text!.split("\n"));
}
