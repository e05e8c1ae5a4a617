import { expect, it } from "vitest";
import { codeOf } from "../../../test/harness/code-of.ts";
import { setOf } from "../../../test/harness/stores/picture.ts";
import { connect } from "../../../test/harness/stores/sessions.ts";
import { logOf, put, Team } from "../../../test/harness/stores/team.ts";
import { makeAppeal } from "../src/appeal.ts";
import { peerDigest } from "../src/index.ts";

it("a session that only receives takes the peer's writes, tells only its frontier, and ends", async () => {
  const team = new Team(4);
  const a = await team.member(0);
  const b = await team.member(1);
  await a.ingest([team.craft({ signer: team.signers[2]! })]);
  await b.ingest([team.craft({ signer: team.signers[3]! })]);
  a.presence.set("tab", new Uint8Array(1));
  const before = setOf(b);
  const { wire, sides, end } = connect(a, b, team.clock, [{ onlyReceives: true }, {}]);
  const asking = codeOf(peerDigest(sides[1].session));
  await sides[0].ended;
  await end();
  expect(await asking).toBe("unavailable");
  expect(wire.kinds.flatMap(([kind, from]) => (from === 0 ? kind : []))).toEqual([
    "hello",
    "addresses",
    "frontier",
    "drained",
  ]);
  expect([a.log.head.wseq, setOf(b)]).toEqual([b.log.head.wseq + 1, before]);
});

it.each([
  [1, 2, "one"],
  [2, 2, "one"],
  [3, 1, "one"],
  [2, 2, "both"],
  [3, 1, "both"],
])(
  "an appeal brings a branch to a node that has %i writes of another one, and it has %i, from a node with %s",
  async (theirCount, ownCount, branches) => {
    const team = new Team(3);
    const a = await team.member(0);
    const b = await team.member(1);
    const author = await team.member(2);
    await put(author, "k", "before the fork");
    const twin = await team.copy(author, 2);
    for (let at = 0; at < theirCount; at++) await put(author, "k", "one branch");
    for (let at = 0; at < ownCount; at++) await put(twin, "k", "the other");
    await a.ingest(logOf(author));
    await b.ingest(logOf(twin));
    if (branches === "both") await b.ingest(logOf(author));
    const { wseq } = a.log.head;
    const { sides, end } = connect(a, b, team.clock, [{ onlyReceives: true }, { appeal: makeAppeal(b) }]);
    await sides[0].ended;
    await end();
    expect(a.log.head.wseq).toBe(wseq + ownCount);
  },
);
