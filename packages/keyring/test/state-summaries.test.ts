/** Honest members of an encrypted team whose states differ for a while, although they have the same writes. */
import { syncStores, type Store } from "@lattice/kernel";
import { kvstore, mapOf } from "@lattice/kvstore";
import { Role } from "@lattice/systemstore";
import { expect, it } from "vitest";
import { StoreHolder } from "../../../test/harness/stores/store-holder.ts";
import { logOf } from "../../../test/harness/stores/team.ts";

/** Returns whether the digests are equal, and the verdict on the summaries. */
function compare(a: Store, b: Store): [boolean, string] {
  expect(a.history.local.summary().fingerprint).toEqual(b.history.local.summary().fingerprint);
  const isEqual = Buffer.from(a.state!.digest()).equals(b.state!.digest());
  return [isEqual, a.state!.summaries.compare(b.state!.summaries.own())];
}

it("gives no verdict on a member that lacks a key", async () => {
  const ann = await StoreHolder.found("ann", { isEncrypted: true });
  const ben = await ann.admit("ben", Role.READER);
  await ann.put("k", "v");
  const cat = await ann.admit("cat");
  expect(compare(ann.root, cat.root)).toEqual([false, "unknown"]);
  await ben.pull(ann);
  await ben.cipher.passKeysOn();
  await cat.pull(ben);
  expect(compare(ben.root, cat.root)).toEqual([true, "same"]);
});

it("gives no verdict on a child while only one member knows of a removal", async () => {
  const ann = await StoreHolder.found("ann", { isEncrypted: true });
  const ben = await ann.admit("ben");
  await ann.put("k", "v");
  await ben.pull(ann);
  const hers = await ann.createChild(kvstore);
  const his = await ben.openChild(kvstore, logOf(hers)[0]!);
  await ann.remove(ben);
  await hers.reconsider({ rolesChanged: true });
  const revocation = ann.root.system.standingOf(his.author)!.terms[0]!.revocations[0]!.name;
  await hers.submitSystem({ oneofKind: "cut", cut: { revocation, member: his.author, tips: [] } });
  await mapOf(his.methods).set("k", "late");
  await syncStores(hers, his);
  expect(compare(hers, his)).toEqual([false, "unknown"]);
  await ben.pull(ann);
  await his.reconsider({ rolesChanged: true });
  await his.state!.rebuilt();
  expect(compare(hers, his)).toEqual([true, "same"]);
});

it("seals a summary for the present members, and for one author", async () => {
  const ann = await StoreHolder.found("ann", { isEncrypted: true });
  const ben = await ann.admit("ben");
  const cat = await ann.admit("cat");
  await ann.remove(cat);
  await ann.put("k", "v");
  for (const each of [ben, cat]) await each.pull(ann);
  const summary = ann.root.state!.summaries.own()!;
  const sealed = ann.root.state!.summaries.seal(summary)!;
  const open = (reader: StoreHolder, author: StoreHolder) =>
    reader.root.state!.summaries.open(sealed, author.root.author);
  expect([open(ben, ann), open(cat, ann), open(ben, cat)]).toEqual([summary, undefined, undefined]);
});
