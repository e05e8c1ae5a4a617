import { expect, it } from "vitest";
import { codeOf } from "../../../test/harness/code-of.ts";
import { setOf } from "../../../test/harness/stores/picture.ts";
import { connect } from "../../../test/harness/stores/sessions.ts";
import { Team } from "../../../test/harness/stores/team.ts";
import { peerDigest } from "../src/index.ts";

it("a session that only receives takes the peer's writes, tells only its frontier, and ends", async () => {
  const team = new Team(4);
  const [a, b] = [await team.member(0), await team.member(1)];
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
