import { RuleTester } from "oxlint/plugins-dev";
import { describe, it } from "vitest";
import { noUnrelatedTuple } from "../../scripts/lint/no-unrelated-tuple.ts";

RuleTester.describe = describe;
RuleTester.it = it;

new RuleTester({ languageOptions: { parserOptions: { lang: "ts" } } }).run(
  "no-unrelated-tuple",
  noUnrelatedTuple,
  {
    valid: [
      "[a, b] = [b, a];",
      "[list[i], list[j]] = [list[j]!, list[i]!];",
      "const [first, ...rest] = [...words, last];",
      "const [a, b] = await Promise.all([x, y]);",
      "const [key, value] = entry;",
      "const pair = [x, y];",
      "for (const [key, value] of [one, other]) use(key, value);",
    ],
    invalid: [
      "const [move, { former }] = [pendingMove(inventory), own];",
      "[loading, isQueued] = [loading.then(refresh), true];",
      "[previous, current] = [current, next];",
      "const [lost, found] = [[], []] as [string[], string[]];",
      "let [low, high]: number[] = [];",
      "for (let [at, end] = [0, 9]; at < end; at++);",
      "const reset = () => ([a, b] = [0, 0]);",
    ].map((code) => ({ code, errors: 1 })),
  },
);
