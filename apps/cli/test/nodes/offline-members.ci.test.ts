/**
 * Changes of members and stores reach a member that was offline. Ann acts, while Ben, whom most changes concern, is
 * offline. Cara is a bystander.
 * The cases use several root stores, each with a child and a grandchild, so that they all share one restart.
 */
import { beforeAll, describe, expect, it } from "vitest";
import {
  expectRefusal,
  IN_PROCESS,
  sharedNode,
  SharedStore,
  type Daemon,
} from "../../../../test/harness/daemons/index.ts";
import { until } from "../../../../test/harness/until.ts";

interface Team {
  readonly ann: SharedStore;
  readonly ben: SharedStore;
  readonly cara: SharedStore;
}

interface Case {
  readonly name: string;
  /** Cases that do not disturb each other share a store, because creating one takes most of the time. */
  readonly store: string;
  /** The role with which Ann joins a store of Ben. Without it, she creates the store. */
  readonly annJoinsAs?: string;
  /** Runs while everybody is online. */
  readonly prepare?: (team: Team) => Promise<unknown>;
  /** Runs while Ben is offline. */
  readonly act: (ann: SharedStore) => Promise<unknown>;
  /** Runs when everybody is back. */
  readonly check: (team: Team) => Promise<unknown>;
}

const CASES: readonly Case[] = [
  {
    name: "roles rise and fall",
    store: "roles",
    act: async (ann) => {
      expect(await ann.deep.answer("peer role cara admin")).toBe("cara: writer -> admin");
      await ann.answer("peer role ben reader --yes");
    },
    check: async ({ ann, ben, cara }) => {
      for (const member of [ben, cara]) {
        await member.shows("peer list", /ben +reader .* ann /);
        await member.shows("peer list", /cara +admin .* ann /);
      }
      expectRefusal(await ben.run("put k 1"), "this node is a reader");
      await cara.answer("peer role cara writer");
      await ann.shows("peer list", /cara +writer/);
    },
  },
  {
    name: "a member is removed",
    store: "removal",
    prepare: ({ ben }) => ben.deep.answer("put before 1 --wait all"),
    act: async (ann) => {
      expect(await ann.deep.answer("peer revoke ben --yes")).toContain(`${ann.deep.name}: 1 kept`);
    },
    check: async ({ ann, ben, cara }) => {
      await ben.deep.run("put after 1");
      await cara.shows("peer list", /former members:[^]*ben +removed .* ann/);
      await ann.deep.answer("put secret 1 --wait cara");
      await until(async () => expectRefusal(await ben.deep.run("store sync"), "has removed this node"));
      for (const member of [ann, cara]) await member.deep.shows("list", /^KEY +VALUE\nbefore +1\nsecret +1$/);
      expect((await ben.deep.run("get secret")).code).toBe(1);
    },
  },
  {
    name: "a member is readmitted",
    store: "return",
    prepare: async ({ ann, ben }) => {
      await ann.answer("peer revoke ben --yes --wait cara");
      await until(async () => expectRefusal(await ben.run("store sync"), "has removed this node"));
      expectRefusal(await ben.deep.run("put between 1"), "has removed this node");
    },
    act: async (ann) => expect(await ann.answer("peer readmit ben")).toBe("ben: not a member -> writer"),
    check: async ({ ben, cara }) => {
      await cara.shows("peer list", /ben +writer/);
      await ben.shows("store sync", /ann .*\(in sync\)/);
      await ben.deep.answer("put after 1");
      await until(() => ben.deep.answer("store sync"));
      for (const member of [ben, cara]) await member.deep.shows("list", /^KEY +VALUE\nafter +1$/);
    },
  },
  {
    name: "a writer leaves",
    store: "writer",
    annJoinsAs: "writer",
    act: async (ann) => {
      await ann.deep.answer("put last 1");
      await ann.answer("team leave --this-device --yes");
    },
    check: async ({ ann, ben, cara }) => {
      for (const member of [ben, cara]) {
        await member.shows("peer list", /former members:[^]*ann +left/);
        await member.deep.shows("get last", /^1$/);
      }
      await ann.shows("store status", /left: this node has left the store/);
      await ann.answer("store delete --yes");
      expectRefusal(await ann.deep.run("store status"), /no store/);
    },
  },
  {
    name: "a child store is archived and opened again",
    store: "roles",
    prepare: ({ ben }) => ben.deep.answer("put k 1 --wait all"),
    act: (ann) => ann.child.answer("store archive"),
    check: async ({ ann, ben, cara }) => {
      for (const member of [ben, cara]) {
        await member.deep.shows("store status", /archived: ann has archived the store ".*" above/);
        expectRefusal(await member.deep.run("get k"), "store unarchive");
      }
      await cara.answer("put open 1");
      await ann.child.answer("store unarchive --wait all");
      for (const member of [ben, cara]) expect(await member.deep.answer("get k")).toBe("1");
    },
  },
  {
    name: "a store is destroyed",
    store: "end",
    act: (ann) => ann.answer("store destroy --yes"),
    check: async ({ ann, ben, cara }) => {
      for (const member of [ben, cara]) await member.deep.shows("store status", /destroyed: ann has/);
      expectRefusal(await ann.run("store unarchive"), "has destroyed");
      await until(() => ann.answer("store delete --yes"));
      expectRefusal(await ann.deep.run("store status"), /no store/);
      await ben.deep.shows("store status", /destroyed/);
    },
  },
  {
    name: "a node keeps only some children",
    store: "return",
    act: async (ann) => {
      await ann.child.answer("store sync-children none");
      await ann.deep.answer("store delete --yes");
    },
    check: async ({ ann, ben }) => {
      await ben.deep.answer("put k 2 --wait cara");
      expect(await ann.child.answer("store sync-children")).toMatch(/^fetches: none\n\S+ +not here$/);
      await ann.child.answer("store sync-children *-deep");
      await ann.deep.shows("get k", /^2$/);
    },
  },
];

const REFUSED: readonly (readonly [line: string, says: string | RegExp])[] = [
  ["peer role ben reader --since 1h", "of ben will have no effect"],
  ["peer revoke benn --yes", 'did you mean "ben"?'],
  ["peer revoke ann --yes", "team leave --this-device"],
  ["peer revoke ben --yes --since yesterday", "is not a time"],
  ["peer revoke ben --yes --since 2999-01-01", "in the future"],
  ["peer revoke ben --yes --wait nobody", "nothing written"],
  ["peer role ben", "ROLE is missing"],
  ["peer role ben boss", 'no role "boss"'],
  ["peer role ann reader", "only owner"],
  ["peer readmit ben", "a member already"],
  ["team leave --this-device --yes", "only owner"],
  ["store destroy", /"removal" and 2 stores below it.*cannot be undone/],
  ["store destroy nothing --yes", "no store"],
  ["store delete --yes --force", "in use"],
  ["store sync-children a,,b", "invalid pattern"],
];

describe("while ben is offline", () => {
  const nodes = { ann: sharedNode(IN_PROCESS), ben: sharedNode(IN_PROCESS), cara: sharedNode(IN_PROCESS) };
  const teams = new Map<string, Team>();

  beforeAll(async () => {
    for (const [name, node] of Object.entries(nodes)) await node.answer("node", "set-name", name);
    for (const each of CASES) {
      if (!teams.has(each.store)) teams.set(each.store, await createTeam(nodes, each));
      await each.prepare?.(teams.get(each.store)!);
    }
    await nodes.ben.stop();
  });

  it("bad input and unconfirmed steps are refused, and write nothing", async () => {
    const { ann, cara: writer } = teams.get("removal")!;
    const before = await ann.answer("store history --limit 1");
    for (const [line, says] of REFUSED) expectRefusal(await ann.run(line), says);
    for (const line of [
      "peer revoke ann --yes",
      "peer role ben admin",
      "store archive",
      "store destroy --yes",
    ])
      expectRefusal(await writer.run(line), "a writer cannot");
    expectRefusal(await ann.deep.run("team leave --this-device --yes"), "leave the root");
    expectRefusal(await ann.deep.run("store delete --yes --force"), "in use");
    expect(await ann.answer("store history --limit 1")).toBe(before);
  });

  it.for(CASES)(
    "$name",
    async ({ store, act: runCommands }) => void (await runCommands(teams.get(store)!.ann)),
  );

  describe("and after the return", () => {
    beforeAll(async () => void (await nodes.ben.start()));

    it.for(CASES)("all know that $name", async ({ store, check }) => void (await check(teams.get(store)!)));
  });
});

async function createTeam(
  nodes: Readonly<Record<keyof Team, Daemon>>,
  { store: name, annJoinsAs }: Case,
): Promise<Team> {
  const ann = new SharedStore(nodes.ann, name);
  const ben = new SharedStore(nodes.ben, name);
  const cara = new SharedStore(nodes.cara, name);
  const owner = annJoinsAs === undefined ? ann : ben;
  await owner.create();
  await owner.admit(owner === ann ? ben : ann, annJoinsAs);
  await owner.admit(cara);
  for (const store of [owner, owner.child, owner.deep]) await store.answer("store wait all");
  return { ann, ben, cara };
}
