import { LatticeError, type Problem } from "@lattice/app";
import { expect, it } from "vitest";
import { wantedTitle } from "../src/start/wanted-title.ts";

it.each([
  ["member", undefined, "not-found", "opening"],
  ["member", undefined, "disk-full", "cannotOpenTeam"],
  ["missing", "team-missing", "not-found", "cannotOpenTeam"],
  ["missing", "not-in-team", "not-found", "notInTeam"],
  ["ended", undefined, "not-found", "notInTeam"],
] as const)(
  "a link to a team that is %s, with the warning %s and the error %s: %s",
  (state, code, error, title) => {
    const problems = code ? [{ code, data: { team: "flat" }, text: "", advice: [] } satisfies Problem] : [];
    const status = {
      state: "active" as const,
      isOnline: false,
      isPhraseSaved: true,
      teams: [{ id: "ID", name: "flat", state, role: "writer" as const, isSaved: true }],
      problems,
    };
    expect(wantedTitle("ID", status, new LatticeError(error, "it has failed"))).toBe(title);
  },
);

it.each([
  ["active", true, true, "notInTeam"],
  ["active", false, true, "teamNotHere"],
  ["ended", false, true, "notInTeam"],
  ["none", false, false, "signInForLink"],
] as const)(
  "a link to a team that the account lacks (%s, online: %s, phrase saved: %s): %s",
  (state, isOnline, isPhraseSaved, title) => {
    const status = { state, isOnline, isPhraseSaved, teams: [], problems: [] };
    expect(wantedTitle("ID", status, new LatticeError("not-found", "it has failed"))).toBe(title);
  },
);
