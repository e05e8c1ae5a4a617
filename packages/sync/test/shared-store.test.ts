import type { Store } from "@lattice/kernel";
import type { SharedStore } from "@lattice/kernel/internal";
import { expect, it } from "vitest";
import { setOf } from "../../../test/harness/stores/picture.ts";
import { start } from "../../../test/harness/stores/sessions.ts";
import { Team } from "../../../test/harness/stores/team.ts";
import { Wire } from "../../../test/harness/stores/wire.ts";
import { digests, peerDigest, SyncSession } from "../src/index.ts";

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
  const team = new Team(4);
  const { clock } = team;
  const a = await team.member(0);
  const b = await team.member(1);
  await a.ingest([team.craft({ signer: team.signers[2]! })]);
  await b.ingest([team.craft({ signer: team.signers[3]! })]);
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
