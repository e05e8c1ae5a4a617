import { expect, it } from "vitest";
import { peerDigest } from "../src/index.ts";
import { Club, codeOf, connect, craft, setOf } from "./stores.ts";

it("a session that only receives takes the peer's writes, tells only its frontier, and ends", async () => {
  const club = await Club.of(4);
  const [a, b] = [await club.store(0), await club.store(1)];
  await a.ingest([craft(a, { signer: club.signers[2]! })]);
  await b.ingest([craft(b, { signer: club.signers[3]! })]);
  a.presence.set("tab", new Uint8Array(1));
  const before = setOf(b);
  const { wire, sides, end } = connect(a, b, club.clock, [{ onlyReceives: true }, {}]);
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
