import { expect, test } from "vitest";
import {
  advice,
  adviceIn,
  coded,
  joinReasons,
  LatticeError,
  reason,
  reasonOf,
  say,
  worded,
  type Wording,
} from "../src/index.ts";

const WORDING: Wording = { force: "add --force", invite: "add one by invite", field: (name) => `--${name}` };
const REFUSAL = reason`it is the only copy: ${advice("sync", "sync it")}, or ${advice("force", "force it")}`;

test("a reason has neutral words, and an edge replaces only the advice that it knows", () => {
  expect(say(REFUSAL)).toBe("it is the only copy: sync it, or force it");
  expect(say(REFUSAL, WORDING)).toBe("it is the only copy: sync it, or add --force");
  expect(say(advice("field", "the option yes", "yes"), WORDING)).toBe("--yes");
});

test("a reason keeps the advice of the reasons in it, and is a plain string without any", () => {
  const invite = advice("invite", "add one");
  const all = reason`store ${"notes"}: ${joinReasons([invite, "wait", invite], "; ")}`;
  expect(say(all, WORDING)).toBe("store notes: add one by invite; wait; add one by invite");
  expect(reason`store ${"notes"}`).toBe("store notes");
});

test("an edge does not replace advice within a longer word", () => {
  const said = reason`it is not enforced, forces nothing: ${advice("force", "force")}`;
  expect(say(said, WORDING)).toBe("it is not enforced, forces nothing: add --force");
});

test("the advice of an error travels in its details", () => {
  const { code, message, details } = new LatticeError("conflict", REFUSAL, { details: { count: "1" } });
  const received = new LatticeError(code, message, { details });
  expect(adviceIn(reasonOf(received)).map(({ kind }) => kind)).toEqual(["sync", "force"]);
  expect(worded(received, WORDING)).toMatchObject({
    code,
    message: say(REFUSAL, WORDING),
    details: { count: "1" },
  });
});

test("an error that quotes its cause has the advice of the cause", () => {
  const cause = new LatticeError("conflict", REFUSAL);
  const error = new LatticeError("closed", `line 3: ${cause.message}`, { cause });
  expect(say(reasonOf(error), WORDING)).toBe("line 3: it is the only copy: sync it, or add --force");
});

test("the code, data and advice of a quoted cause travel without that cause", () => {
  const said = coded("only-owner", { team: "flat" }, REFUSAL);
  const cause = new LatticeError("conflict", said);
  const { code, message, details } = new LatticeError("closed", `line 3: ${cause.message}`, { cause });
  expect(reasonOf(new LatticeError(code, message, { details }))).toEqual(reason`line 3: ${said}`);
});

test.each(["too short", '"short"', '{"code":"short"}'])("a schema's words are not a code: %s", (problem) => {
  expect(reasonOf(new LatticeError("invalid-argument", "title", { details: { problem } }))).toBe("title");
});

test("an error with words of its own keeps them, even if its cause has the same as advice", () => {
  const cause = new LatticeError("conflict", reason`no member is left: ${advice("invite", "add one")}`);
  const error = new LatticeError("closed", "add one with this button", { cause });
  expect(say(reasonOf(error), WORDING)).toBe("add one with this button");
});

test("a second edge can reword an error again", () => {
  const error = worded(new LatticeError("conflict", advice("invite", "add one")), WORDING);
  expect(say(reasonOf(error), WORDING)).toBe("add one by invite");
  expect(say(reasonOf(error), { invite: "press Invite" })).toBe("press Invite");
});

test.each([
  '[{"kind":"force","te…',
  "7",
  "[null]",
  '[{"kind":"force"}]',
  '[{"kind":"toString","text":"force it"}]',
])("damaged or unknown advice leaves the message as it is: %s", (json) => {
  const error = new LatticeError("conflict", "force it", { details: { advice: json } });
  expect(say(reasonOf(error), WORDING)).toBe("force it");
});
