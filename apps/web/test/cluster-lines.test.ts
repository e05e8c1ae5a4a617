import fc from "fast-check";
import { daemon } from "@lattice/proto";
import { describe, expect, it } from "vitest";
import { clusterHealth } from "../src/cluster/cluster-health.ts";
import { clusterLines } from "../src/cluster/cluster-lines.ts";

const { ClusterMember_Role: Role } = daemon;

function member(name: string, fields: Partial<daemon.ClusterMember> = {}): daemon.ClusterMember {
  const figures = { clusterId: 0xcafen, id: 0xabn, term: 3n, committedIndex: 100n, appliedIndex: 100n };
  return daemon.ClusterMember.create({ ...figures, name, role: Role.FOLLOWER, ...fields });
}

function away(name: string, fields: Partial<daemon.ClusterMember> = {}): daemon.ClusterMember {
  return daemon.ClusterMember.create({ clusterId: 0xcafen, id: 0xabn, name, away: "gone", ...fields });
}

describe("the members of a cluster", () => {
  it("are compared with the most advanced member of their own cluster", () => {
    const [small, large] = clusterLines([
      member("n1", { role: Role.LEADER, committedIndex: 1_000n, appliedIndex: 990n }),
      member("n2", { term: 2n, committedIndex: 900n, appliedIndex: 890n }),
      member("m1", { clusterId: 1n, term: 90n, committedIndex: 5_000n, appliedIndex: 5_000n }),
    ]);
    expect(small!.members[0]!.behind).toEqual({ terms: 0n, committed: 0n, applied: 0n });
    expect(large!.members.map(({ behind }) => behind)).toEqual([
      { terms: 0n, committed: 0n, applied: 10n },
      { terms: 1n, committed: 100n, applied: 110n },
    ]);
  });

  it("are never ahead of the most advanced one, which is not behind", () => {
    const index = fc.bigInt({ min: 0n, max: 1n << 63n });
    fc.assert(
      fc.property(fc.array(index, { minLength: 1 }), (indexes) => {
        const [cluster] = clusterLines(
          indexes.map((committedIndex, at) => member(`n${at}`, { committedIndex, appliedIndex: 0n })),
        );
        const lags = cluster!.members.map(({ behind }) => behind!.committed);
        expect(lags.every((lag) => lag >= 0n)).toBe(true);
        expect(lags).toContain(0n);
      }),
    );
  });

  it("are sorted by name, with numbers in numeric order", () => {
    const [cluster] = clusterLines(["n10", "n9", "a"].map((name) => member(name)));
    expect(cluster!.members.map(({ title }) => title)).toEqual(["a", "n9", "n10"]);
  });

  it("are shown by name, else by id, else by endpoint", () => {
    const titleOf = (one: daemon.ClusterMember): string => clusterLines([one])[0]!.members[0]!.title;
    expect(titleOf(member("n1"))).toBe("n1");
    expect(titleOf(member("\u202en"))).toBe("\\u202en");
    expect(titleOf(member(""))).toBe("ab");
    expect(titleOf(away("", { clusterId: 0n, id: 0n, endpoint: "h:1" }))).toBe("h:1");
  });

  it("have a role, and are away if they do not answer", () => {
    const roles = [Role.LEADER, Role.FOLLOWER, Role.LEARNER, Role.LEADERLESS];
    const members = [...roles.map((role, at) => member(`n${at}`, { role })), away("x")];
    const [cluster] = clusterLines(members);
    expect(cluster!.members.map(({ role }) => role)).toEqual([
      "leader",
      "follower",
      "learner",
      "no leader",
      "away",
    ]);
    expect(cluster!.members.at(-1)!.behind).toBeUndefined();
  });
});

describe("the health of a cluster", () => {
  const MEMBERS: Readonly<Record<string, (name: string) => daemon.ClusterMember>> = {
    L: (name) => member(name, { role: Role.LEADER }),
    f: (name) => member(name),
    x: (name) => away(name),
    "?": (name) => member(name, { role: Role.LEADERLESS }),
    o: (name) => member(name, { role: Role.LEADER, term: 2n }),
    l: (name) => member(name, { role: Role.LEARNER, learner: true }),
    y: (name) => away(name, { learner: true }),
    "!": (name) => member(name, { errors: ["alarm:NOSPACE"] }),
    U: () => member("", { role: Role.LEADER }),
  };

  it.each([
    ["L", "good", "Healthy. With one member, it survives no failure"],
    ["Lf", "good", "Healthy. With 2 members, it survives no failure"],
    ["Lff", "good", "Healthy. With 3 members, it survives one failure"],
    ["Lfff", "good", "Healthy. With 4 members, it survives one failure"],
    ["Lffff", "good", "Healthy. With 5 members, it survives 2 failures"],
    ["Lll", "good", "Healthy. With one voting member, it survives no failure"],
    ["Lfx", "warning", "n3 does not answer. The cluster works, but survives no further failure"],
    ["Lfff?", "warning", "n5 has lost the leader. The cluster works, and survives one more failure"],
    ["Lfo", "warning", "n3 has lost the leader. The cluster works, but survives no further failure"],
    ["Lffy", "warning", "n4 does not answer. The cluster works, and survives one more failure"],
    ["Lffx?", "warning", "2 members are missing. The cluster works, but survives no further failure"],
    ["Lxxl", "problem", "Only 1 of 3 voting members works. Writes need 2"],
    ["xff", "warning", "The leader does not answer this node"],
    ["xx?", "problem", "There is no leader, so writes fail"],
    ["o??", "problem", "There is no leader, so writes fail"],
    ["xxx", "problem", "No member answers"],
    ["Lf!", "problem", "n3 reports a problem"],
    ["U", "plain", "The cluster has a leader, but does not list its members"],
  ])("of the members %s is %s: %s", (states, tone, text) => {
    const members = Array.from(states, (state, at) => MEMBERS[state]!(`n${at + 1}`));
    expect(clusterHealth(clusterLines(members)[0]!)).toMatchObject({ tone, text });
  });

  it("is not changed by an endpoint of an unknown cluster", () => {
    const clusters = clusterLines([
      away("", { clusterId: 0n, id: 0n, endpoint: "h:1" }),
      MEMBERS["L"]!("n1"),
    ]);
    expect(clusters.map((cluster) => [cluster.id, clusterHealth(cluster).tone])).toEqual([
      ["cafe", "good"],
      ["", "problem"],
    ]);
  });
});
