/**
 * Attacks: a member keeps acting after its role was revoked, and dates that before the revocation. Others refuse a removed
 * member, so it needs a victim that has not heard of the removal, or another liar that spreads its writes.
 */
import {
  bytesKey,
  concatBytes,
  idTimestamp,
  utf8,
  type Intention,
  type IntentionId,
  type Signer,
} from "@lattice/model";
import { kvstoreV1 } from "@lattice/kvstore";
import { weaver } from "@lattice/proto";
import { NONCE_BYTES, Role } from "@lattice/systemstore";
import { appPayload } from "../workloads/app-payload.ts";
import { placeOf, type Forgery, type Place } from "./forger.ts";
import type { Attacks, Liar } from "./liar.ts";
import { ALLOWED } from "./marks.ts";

export const OUTSTAYING: Attacks = {
  "with back-dated writes": async (liar) => {
    const { signer } = liar.accomplice;
    const { forger, random } = liar;
    const tip = forger.tipOf(signer);
    const fork = backDated(liar, earlierPlace(liar, signer), [() => forger.write(), () => forger.write()]);
    const onward = forger.forge({ signer, prev: tip, ops: overwrite(liar, []) });
    const last = forger.forge({ signer, prev: placeOf(onward), ops: overwrite(liar, [onward.intention]) });
    const made = [...fork, onward, last];
    // A write that counts wakes the cut ones that it names.
    if (signer !== liar.signer && liar.isWriter && random.chance(0.7))
      made.push(forger.forge({ condition: [last.intention.id], ops: overwrite(liar, [last.intention]) }));
    const victimKnew = knowsOfRemoval(liar, [liar.victim]);
    await liar.send(made, liar.victim, 600);
    const { intention } = fork[0]!;
    if (liar.victim.storeOf(liar.store.genesisHash)?.log.has(intention.id) !== true) return;
    if (victimKnew) liar.world.trace.count("scene collusion");
    if (intention.seq <= tip.seq && knowsOfRemoval(liar, liar.victims))
      liar.world.trace.count("scene back-dated fork");
  },

  "with back-dated orders": async (liar) => {
    const { signer } = liar.accomplice;
    const { forger, random } = liar;
    const chosen = random.shuffled(orders(liar)).slice(0, random.between(1, 3));
    const prev = random.chance(0.5) ? earlierPlace(liar, signer) : forger.tipOf(signer);
    const made = backDated(
      liar,
      prev,
      chosen.map((op) => () => forger.system(op)),
    );
    await liar.send(made, liar.victim, 600);
  },
};

/** The system ops with which a former admin could take revenge, or keep its influence. */
function orders({ accomplice, victims, random, store, world, machine }: Liar): weaver.SystemOp["op"][] {
  const own = accomplice.key;
  const member = random.pick(victims).key;
  const revocations = machine.node?.membersOf(store).standingOf(own)?.revocations ?? [];
  const none = new Uint8Array(0);
  const nonce = (): Uint8Array => random.bytes(NONCE_BYTES);
  if (store.parent !== undefined)
    return [...revocations, nonce()].map((revocation) => ({
      oneofKind: "cut",
      cut: { revocation, tips: [] },
    }));
  for (const key of [own, member]) world.authors?.mayBeCut(key);
  const after = concatBytes(...revocations);
  return [
    {
      oneofKind: "revoke",
      revoke: {
        member,
        role: Role.UNSPECIFIED,
        nonce: nonce(),
        tips: [],
        after: none,
        children: [],
        sinceMs: 0n,
      },
    },
    { oneofKind: "admit", admit: { member: own, role: Role.ADMIN, secretHash: none, name: "", after } },
    { oneofKind: "admit", admit: { member, role: Role.ADMIN, secretHash: none, name: "" } },
    { oneofKind: "stepDown", stepDown: { member: own, role: Role.READER, nonce: nonce(), signature: none } },
    {
      oneofKind: "stepDown",
      stepDown: { member, role: Role.UNSPECIFIED, nonce: nonce(), signature: random.bytes(64) },
    },
    { oneofKind: "setStatus", setStatus: { genesisHash: store.genesisHash, status: weaver.Status.ARCHIVED } },
  ];
}

/** Dates a chain shortly after its start, or halfway between its start and now. */
function backDated(
  { forger, accomplice, random }: Liar,
  start: Place,
  ops: readonly (() => Uint8Array)[],
): Forgery[] {
  const earliest = idTimestamp(start.id) + 1n;
  let timestamp = random.chance(0.5) || forger.now() < earliest ? earliest : (earliest + forger.now()) / 2n;
  let prev = start;
  return ops.map((make) => {
    const made = forger.forge({ signer: accomplice.signer, prev, timestamp: timestamp++, ops: make() });
    prev = placeOf(made);
    return made;
  });
}

function earlierPlace({ store, forger, random }: Liar, { publicKey }: Signer): Place {
  const own = [...store.log.records({ from: 2 })].filter(
    ({ intention }) => bytesKey(intention.author) === bytesKey(publicKey),
  );
  const places = own.slice(0, -1).map(({ intention: { id, seq } }) => ({ id, seq }));
  return random.pick([forger.genesis, ...places]);
}

/** Replaces `writes`, or without them the last write of a key. In a log, it appends. */
function overwrite({ store, forger }: Liar, writes: readonly Intention[]): Uint8Array {
  if (store.type.type !== "core:kvstore") return forger.write();
  const known =
    writes.length > 0 ? writes : [...store.log.records({ from: 2 })].map(({ intention }) => intention);
  const keyOf = (intention: Intention): Uint8Array | undefined =>
    appPayload(store, intention, kvstoreV1.KvOp)?.writes[0]?.key;
  const old = known.findLast((intention) => keyOf(intention) !== undefined);
  if (old === undefined) return forger.write();
  const supersedes: IntentionId[] = [old.id];
  return forger.app(
    kvstoreV1.KvOp.toBinary({ writes: [{ key: keyOf(old)!, value: utf8(ALLOWED), supersedes }] }),
  );
}

function knowsOfRemoval({ store, accomplice }: Liar, machines: Liar["victims"]): boolean {
  return machines.some((machine) => {
    const copy = machine.storeOf(store.genesisHash);
    return copy !== undefined && machine.node!.membersOf(copy).isFormerMember(accomplice.key);
  });
}
