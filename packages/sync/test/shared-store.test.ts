import type { Store } from "@lattice/kernel";
import type { SharedStore } from "@lattice/kernel/internal";
import { expect, it } from "vitest";
import { digests, peerDigest, SyncSession } from "../src/index.ts";
import { Club, craft, setOf, start } from "./stores.ts";
import { Wire } from "./wire.ts";

function withoutState(store: Store): SharedStore {
  const { id, genesisHash, author, instance, history, roster, gate, ownChain, presence } = store;
  return {
    id,
    genesisHash,
    author,
    instance,
    history,
    roster,
    gate,
    ownChain,
    presence,
    state: undefined,
    type: { schema: store.type.schema },
    listen: (listener) => store.listen(listener),
    turn: () => store.turn(),
  };
}

it("a session needs only the shared part of a store, and no state", async () => {
  const club = await Club.of(4);
  const { clock } = club;
  const [a, b] = [await club.store(0), await club.store(1)];
  await a.ingest([craft(a, { signer: club.signers[2]! })]);
  await b.ingest([craft(b, { signer: club.signers[3]! })]);
  const [near, far] = new Wire(a.author, b.author).ends;
  const keeper = new SyncSession({
    store: withoutState(a),
    channel: near,
    clock,
    extend: (it) => [digests(it)],
  });
  const ended = keeper.run(near.frames[Symbol.asyncIterator]());
  const other = start(b, far, { clock, extend: (it) => [digests(it)] });
  expect(await other.session.syncNow()).toMatchObject({ same: true, received: 1, sent: 1 });
  expect(setOf(a)).toBe(setOf(b));
  expect(await peerDigest(other.session)).toMatchObject({ sameSet: true, isPartial: true });
  keeper.close();
  await Promise.all([ended, other.ended]);
});
