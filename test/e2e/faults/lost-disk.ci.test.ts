/** Members that have only their identity left get their stores back. */
import { expect, it } from "vitest";
import { expectSame, IN_PROCESS, startNode, withIdentityOf } from "../../harness/daemons/index.ts";

it("the only owner returns with the link of a reader, and is the owner again", async () => {
  const [ann, ben, stranger] = await Promise.all([
    startNode(IN_PROCESS),
    startNode(IN_PROCESS),
    startNode(IN_PROCESS),
  ]);
  await ann.answer("node", "set-name", "ann");
  await ann.createWithoutAccount();
  await ann.answer("put", "before", "1");
  await ben.joinWithoutAccount(await ann.answer("peer", "invite", "--role", "reader"));
  expect(await ben.answer("node", "doctor")).toContain("ann is the only owner");
  const link = await ben.answer("peer", "link");
  await ann.stop();
  expect(await stranger.run(["team", "join", link])).toMatchObject({
    code: 1,
    err: expect.stringMatching(/only for members.*node identity import/),
  });

  const back = await withIdentityOf(ann);
  await back.answer("team", "join", link);
  expect(await back.answer("get", "before")).toBe("1");
  await ben.joinWithoutAccount(await back.answer("peer", "invite", "--role", "owner"));
  await expectSame(back, ben);
  expect(await ben.answer("node", "doctor")).not.toMatch(/only owner|fork/);
  const { version } = await ben.json<{ version: string }>("node", "status");
  const { peers } = await ben.json<{ peers: { name: string }[] }>("peer", "list");
  expect(peers.toSorted((a, b) => a.name.localeCompare(b.name))).toMatchObject([
    { name: "", role: "owner", by: "ann", software: version },
    { name: "ann", role: "owner", by: "", software: version },
  ]);
});
