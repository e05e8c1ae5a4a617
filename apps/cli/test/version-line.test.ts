import { expect, it } from "vitest";
import { versionLine } from "../src/cluster/version-line.ts";

const member = (name: string, supported?: number, inForce = 1) => ({
  name,
  supported,
  inForce,
  hasLeader: true,
});

it.each([
  [[member("a", 2, 2), member("b", 2)], "cluster version 2"],
  [[member("a", 1), member("b")], "cluster version 1"],
  [[member("a", 2), member("b", 1), member("c")], "cluster version 1; version 2 waits for b, c"],
  [[{ ...member("a", 4), hasLeader: false }], "cluster version 1; version 4 waits for a leader"],
  [
    [member("a", 2), member("b", 2)],
    "cluster version 1; version 2 waits for all members to be connected to the leader, and for alarms to end",
  ],
])("the version line shows the current version and what the next one waits for (%#)", (members, line) => {
  expect(versionLine(members)).toBe(line);
});
