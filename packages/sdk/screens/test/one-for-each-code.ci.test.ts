import type { Problem } from "@lattice/app";
import { expect, it } from "vitest";
import { oneForEachCode } from "../src/one-for-each-code.ts";
import { english } from "../src/texts/english.ts";
import { wordsFor } from "../src/texts/words-for.ts";

const problem = (code: string, data = {}) => ({ code, data, text: "", advice: [] }) as Problem;
const photos = [1, 2, 3, 4, 5].map((at) => problem("file-too-large", { file: `${at}.jpg`, sizeBytes: at }));

function shown(...problems: Problem[]): string[] {
  const texts = { ...english, orphans: "" };
  const hasButton = ({ code }: Problem) => code === "writes-missed";
  return oneForEachCode(problems, (each) => wordsFor(each, texts), hasButton).map(({ words }) => words);
}

it("names the files without room in one notice, which blames the space", () => {
  expect(shown(...photos)).toEqual([
    expect.stringMatching(
      /^The team has too little space left, .* keep 1.jpg, 2.jpg, 3.jpg, 4.jpg, 5.jpg\. [^.]*\.$/,
    ),
  ]);
});

it("blames no file if the quota is full", () => {
  expect(shown(...photos, problem("quota-full"))).toEqual([english["quota-full"]]);
});

it("names a full team in other teams, and says it once in that team", () => {
  const unkept = problem("team-not-kept", { team: "flat", cause: "quota-full" });
  expect(shown(unkept)).toEqual([expect.stringContaining("has no space for all of flat")]);
  expect(shown(unkept, problem("quota-full"))).toEqual([english["quota-full"]]);
});

it("joins the problems of one code, unless each has a button", () => {
  const ofBoth = (code: string) => ["Ben", "Cara"].map((member) => problem(code, { member, count: 1 }));
  expect(shown(...ofBoth("member-asks-back"), ...ofBoth("writes-missed"))).toEqual([
    expect.stringMatching(/^Ben asks .* Cara asks /),
    expect.stringContaining("by Ben"),
    expect.stringContaining("by Cara"),
  ]);
});

it("says the same words once, and hides empty ones", () => {
  expect(shown(problem("invalid-rows"), problem("update-needed"), problem("orphans"))).toEqual([
    english["update-needed"],
  ]);
});
