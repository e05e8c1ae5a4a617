import { syncStores, writeStepDown, type Store } from "@lattice/kernel";
import {
  archivesOf,
  auditSnapshot,
  copiedSnapshot,
  switchStore,
  withArchive,
  writeSnapshot,
} from "@lattice/kernel/internal/pruning";
import { kvstore } from "@lattice/kvstore";
import { sha256, utf8 } from "@lattice/model";
import { NONCE_BYTES, Role } from "@lattice/systemstore";
import { expect, it } from "vitest";
import { StoreHolder } from "../../../test/harness/stores/store-holder.ts";
import { logOf } from "../../../test/harness/stores/team.ts";

it("gives no verdict on a snapshot until the key of each covered write has come", async () => {
  const ann = await StoreHolder.found("ann", { isEncrypted: true });
  const ben = await ann.admit("ben", Role.ADMIN);
  const notes = await ann.createChild(kvstore, { windowMs: 1_000 });
  const genesis = logOf(notes)[0]!;
  // Ann makes a key while Ben admits Cara and makes another, with which Ann then encrypts her snapshot.
  await notes.methods.put({ key: utf8("k"), value: utf8("v") });
  const cara = await ben.admit("cara");
  await ben.put("k", "v");
  await ann.pull(ben);
  await cara.pull(ann);
  const before = await cara.openChild(kvstore, genesis);
  await syncStores(notes, before);
  await switchToSnapshot(cara, { from: notes, store: before });
  const after = await cara.openChild(kvstore, genesis);

  expect(await audit(after)).toBe("unknown");
  await ann.cipher.passKeysOn();
  await cara.pull(ann);
  expect(await audit(after)).toBe("same");
});

it("gives no verdict on a snapshot whose author had not heard that a writer's admission is cut", async () => {
  const ann = await StoreHolder.found("ann", { isEncrypted: true });
  const ben = await ann.admit("ben", Role.ADMIN);
  const cara = await ben.admit("cara");
  const notes = await ben.createChild(kvstore, { windowMs: 1_000 });
  const genesis = logOf(notes)[0]!;
  const before = await cara.openChild(kvstore, genesis);
  await before.methods.put({ key: utf8("k"), value: utf8("v") });
  await ben.pull(cara);
  await syncStores(notes, before);
  await switchToSnapshot(cara, { from: notes, store: before });
  const after = await cara.openChild(kvstore, genesis);

  expect(await audit(after)).toBe("same");
  await ann.remove(ben);
  await cara.pull(ann);
  expect(await audit(after)).toBe("unknown");
});

it("gives no verdict on a snapshot whose author lacked the key of a writer that has stepped down", async () => {
  const ann = await StoreHolder.found("ann", { isEncrypted: true });
  const ben = await ann.admit("ben");
  const notes = await ann.createChild(kvstore, { windowMs: 1_000 });
  const genesis = logOf(notes)[0]!;
  const before = await ben.openChild(kvstore, genesis);
  await before.methods.put({ key: utf8("k"), value: utf8("v") });
  await writeStepDown(ben.root, { role: Role.READER, nonce: ben.random.bytes(NONCE_BYTES) });
  // Ben has made his key before he heard of Cara.
  const cara = await ann.admit("cara", Role.ADMIN);
  await cara.pull(ben);
  const locked = await cara.openChild(kvstore, genesis);
  await syncStores(locked, before);
  await cara.put("k", "v");
  await ben.pull(cara);
  await switchToSnapshot(ben, { from: locked, store: before });

  expect(await audit(await ben.openChild(kvstore, genesis))).toBe("unknown");
});

function audit(store: Store): Promise<string> {
  const archives = archivesOf(store.place!);
  return withArchive(archives, archives.list()[0]!, (archive) => auditSnapshot(store, archive));
}

async function switchToSnapshot(
  { random, clock }: StoreHolder,
  { from, store }: { from: Store; store: Store },
): Promise<void> {
  const parts: Uint8Array[] = [];
  const snapshot = await writeSnapshot(from, {
    lastWseq: from.durableWseq,
    put: async (at, part) => void (parts[at] = part),
  });
  await switchStore(store.place!, random, {
    source: copiedSnapshot({ name: sha256(snapshot), snapshot }, (at) => parts[at]!),
    live: { store, close: () => store.close() },
    type: store.type,
    roles: store.outerRoles,
    self: store.author,
    clock,
  });
}
