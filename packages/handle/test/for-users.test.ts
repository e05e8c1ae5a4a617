import { advice, coded, LatticeError, reason, say, type Reason } from "@lattice/model";
import { expect, it } from "vitest";
import { partOf } from "../../../test/harness/part-of.ts";
import type { Handlers } from "../src/calls.ts";
import { forUsers } from "../src/host/users/for-users.ts";
import { problemIn } from "../src/problem-of.ts";

it.each<[Reason, string]>([
  [
    reason`the state is damaged: ${advice("rebuild", "rebuild the store")}`,
    "the state is damaged: contact the app's support",
  ],
  [
    "the keeper refuses: its disk is full: tell its operator",
    "the keeper refuses: its disk is full: contact the app's support",
  ],
  [coded("team-missing", { team: "a" }, "a is missing: no answer (/ip6/::1/tcp/1)"), "a is missing"],
  [coded("cannot-sync", {}, "cannot join: allow it. Tried relay"), "cannot join: allow it"],
  ['"The operator: port and router" has ended', '"The operator: port and router" has ended'],
])("words %j alike in errors, replies and events", async (said, text) => {
  const detail = text === say(said) ? {} : { detail: say(said) };
  const status = { warnings: [say(said)], problems: [problemIn(said)] };
  const handlers = forUsers(
    partOf<Handlers>({
      link: () => Promise.reject(new LatticeError("corrupt", said)),
      destroyTeam: async () => status.problems,
      async *watchStatus() {
        yield status;
      },
    }),
  );
  const problems = [{ ...problemIn(said), text, ...detail }];
  await expect(handlers.link("")).rejects.toMatchObject({ code: "corrupt", message: text, details: detail });
  expect(await handlers.destroyTeam("")).toEqual(problems);
  const events = handlers.watchStatus("", new AbortController().signal)[Symbol.asyncIterator]();
  expect((await events.next()).value).toEqual({ warnings: [text], problems });
});
