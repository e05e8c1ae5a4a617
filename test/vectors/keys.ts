/** Generates `vectors/keys.json`. */
import { recipientOf, StoreKey, toSystemOp, wrap, basisOf } from "../../packages/keyring/src/index.ts";
import {
  compareBytes,
  concatBytes,
  hlcFromMs,
  makeId,
  sha256,
  storeIdOf,
  utf8,
  type Random,
} from "../../packages/model/src/index.ts";
import type { Origin } from "../../packages/kernel/src/internal.ts";
import { hideNames } from "../../packages/keyring/src/names.ts";
import { weaver } from "../../packages/proto/src/index.ts";
import { toJson, type Json } from "./notation.ts";

const named = (name: string) => sha256(utf8(name));
const fixed = (name: string): Random => ({ bytes: (count) => named(name).slice(0, count) });

export function keys(): Json {
  const root = named("genesis");
  const [key, ...older] = ["key", "older 1", "older 2"].map((name) => new StoreKey(named(name), root)) as [
    StoreKey,
    ...StoreKey[],
  ];
  const recipients = ["ann", "ben"]
    .map((name) => ({ seed: named(name), ...recipientOf(named(name)) }))
    .sort((a, b) => compareBytes(a.identity, b.identity))
    .map(({ seed, identity, pair }) => ({
      seed,
      identity,
      x25519: pair.publicKey,
      wrap: wrap(key, identity),
    }));
  const memberOps = [1, 2].map((ms) => makeId(hlcFromMs(ms), named(`op ${ms}`)));
  const fields = {
    id: key.id,
    basis: basisOf(memberOps),
    wraps: concatBytes(...recipients.map((each) => each.wrap)),
    older: key.enclose(older, fixed("nonce of older")),
  };
  const origin = { storeId: storeIdOf(named("child")), author: recipients[0]!.identity };
  const payloads = ["", "a payload"].map((text) => {
    const plain = utf8(text);
    const corrected = utf8(`${text}, corrected`);
    const sealed = key.seal(plain, origin, fixed(`nonce of ${text}`));
    return { ...origin, plain, sealed, corrected, resealed: key.reseal(sealed, corrected, origin) };
  });
  const sealedFor = (origin: Origin, plain: Uint8Array) => ({
    ...origin,
    plain,
    sealed: key.seal(plain, origin, fixed(`nonce of ${origin.purpose}`)),
  });
  const { storeId } = origin;
  const others = [
    sealedFor({ purpose: "name", storeId: new Uint8Array(0) }, utf8("Ann")),
    sealedFor({ purpose: "presence", ...origin }, utf8("\u0003tabcursor")),
    sealedFor({ purpose: "file", storeId }, utf8("a chunk")),
    sealedFor({ purpose: "snapshot", storeId }, utf8("a part")),
  ];
  const nameOp = hideNames(
    { oneofKind: "setName", setName: { name: "Ann" } },
    { seal: () => others[0]!.sealed },
  );
  const systemOp = weaver.SystemOp.toBinary(toSystemOp(fields));
  return toJson({
    root,
    key: key.bytes,
    olderKeys: older.map(({ bytes }) => bytes),
    recipients,
    memberOps,
    fields,
    systemOp,
    payloads,
    others,
    nameOp: weaver.SystemOp.toBinary({ schema: 1, op: nameOp }),
  });
}
