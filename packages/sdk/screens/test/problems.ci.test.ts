/** One code can have several causes, and the words name the true one. */
import { readFileSync } from "node:fs";
import type { Problem } from "@lattice/app";
import { expect, it } from "vitest";
import { english } from "../src/texts/english.ts";
import { firstTexts } from "../src/texts/first-texts.ts";
import { wordsFor, wordsForAll } from "../src/texts/words-for.ts";
import { german } from "./german.ts";

/** Only a native app gets the first one, and only a mistake in the app's code causes the others. */
const UNREACHABLE = ["identity-missing", "keeper-needed", "link-for-account", "link-not-for-account"];

it.each(Object.entries({ english, german }))(
  "%s words each documented code that a user can reach",
  (_, texts) => {
    const page = readFileSync(new URL("../../../../docs/reference/problems.md", import.meta.url), "utf8");
    const codes = page.match(/(?<=^\| [^|]*`)[a-z-]+(?=`)/gm)!;
    expect(codes.filter((code) => !(code in texts)).toSorted()).toEqual(UNREACHABLE);
  },
);

it("loads the words for a rare problem, and prefers those of the app", async () => {
  const problems: Problem[] = [
    { code: "disk-full", data: {}, text: "raw", advice: [] },
    { code: "admin-needed", data: {}, text: "raw", advice: [] },
    { code: "other", data: {}, text: "its own line", advice: [] },
  ];
  expect(firstTexts).not.toHaveProperty("admin-needed");
  expect(await wordsForAll(problems, { ...firstTexts, "disk-full": "Voll." })).toMatch(
    /^Voll\. Nobody who can let you in .* its own line$/,
  );
});

it.each([
  ["team-not-kept", ["add-keeper", "make-link"], "The server does not have flat"],
  ["team-not-kept", ["add-keeper"], "No server keeps flat"],
  ["team-not-kept", ["copy-encrypted"], "No server keeps flat"],
  ["team-not-kept", ["retry", "force"], "has not confirmed"],
  ["team-not-kept", ["force"], "does not take all of flat"],
  ["account-not-kept", ["keep-account"], "The server does not have your account"],
  ["account-not-kept", ["retry"], "has not confirmed"],
  ["account-not-kept", [], "does not take all of your account"],
  ["only-here", ["retry", "force"], "Try again when the server has them"],
  ["only-here", ["force"], "may be only on this device"],
])("words %s with the advice %j", (code, kinds, words) => {
  const advice = kinds.map((kind) => ({ kind, text: kind }));
  const problem = { code, data: { team: "flat" }, text: "raw", advice } as Problem;
  expect(wordsFor(problem, english)).toContain(words);
});

it.each([
  [["copy-store"], "You may not change laptop. Nobody may, but you can copy the team."],
  [
    ["give-earlier-phrase", "copy-store"],
    "You need your earlier phrase to change laptop. If you cannot find it, copy the team.",
  ],
] as const)("says who outranks a device if the advice is %j", (kinds, words) => {
  const advice = kinds.map((kind) => ({ kind, text: "" }));
  expect(wordsFor({ code: "outranked", data: { member: "laptop" }, text: "", advice }, english)).toBe(words);
});

it.each([
  [{}, "This link is incomplete. Copy the whole link"],
  [{ cause: "withdrawn" }, "no longer works"],
  [{ cause: "unknown-invite" }, "no longer works"],
] as const)("words an invalid invite with the data %j", (data, words) => {
  expect(wordsFor({ code: "invite-invalid", data, text: "", advice: [] }, english)).toContain(words);
});

it.each([
  ["team-not-kept", "files-not-kept", "This device does not have them either"],
  ["team-not-kept", "file-too-large", "has no space for all of flat"],
  ["team-not-kept", "quota-full", "has no space for all of flat"],
  ["team-not-kept", "keeper-out-of-service", "does not take all of flat"],
  ["account-not-kept", "quota-full", "has no space for all of your account"],
])("words %s with the cause %s", (code, cause, words) => {
  const problem = { code, data: { team: "flat", cause }, text: "raw", advice: [] } as Problem;
  expect(wordsFor(problem, english)).toContain(words);
});
