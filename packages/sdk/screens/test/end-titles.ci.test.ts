import type { Problem, TeamInfo } from "@lattice/app";
import { expect, it } from "vitest";
import { accountEndOf, signOutHintOf, teamEndTitle } from "../src/ends/end-titles.ts";

const flat: TeamInfo = { id: "1", name: "flat", state: "member", role: "writer", isSaved: true };

it.each([
  ["deleted", "active", [], "teamDeleted"],
  ["closed", "none", [], "signedOut"],
  ["closed", "active", [], "teamClosed"],
  ["closed", "active", [flat], undefined],
] as const)("titles a team that is %s, if the account is %s and has %j", (cause, state, teams, title) => {
  expect(teamEndTitle({ id: "1", name: "flat", cause }, { state, teams })).toBe(title);
});

it.each([
  ["account-deleted", "accountDeleted"],
  ["device-removed", "deviceRemoved"],
  ["phrase-unsaved", undefined],
])("titles an account with the problem %s", (code, title) => {
  expect(accountEndOf({ problems: [{ code, data: {}, text: "", advice: [] } as Problem] })).toBe(title);
});

it.each([
  ["account-deleted", "signOutOfDeletedHint"],
  ["device-removed", "signOutHint"],
])("explains the sign-out of an account with the problem %s", (code, hint) => {
  expect(signOutHintOf({ problems: [{ code, data: {}, text: "", advice: [] } as Problem] })).toBe(hint);
});
