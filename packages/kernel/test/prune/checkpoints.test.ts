/** The rules of pruning.md §4: which checkpoints count, which is better, and how much one may cover. */
import { bytesKey, sha256, utf8, ZERO_ID, type PubKey } from "@lattice/model";
import { checkpoint, weaver } from "@lattice/proto";
import { Role } from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
import { partOf } from "../../../../test/harness/part-of.ts";
import { StoreHolder } from "../../../../test/harness/stores/store-holder.ts";
import { STEP_BYTES } from "../../src/base/limits.ts";
import { checkpointIn } from "../../src/prune/checkpoint-in.ts";
import {
  checkpointName,
  checkpointOp,
  Checkpoints,
  checkpointsIn,
  coveredEnd,
  isBetter,
  lineOf,
  replacedBy,
  systemVersion,
} from "../../src/pruning.ts";
import { Copy } from "./copy.ts";

const givenOf = (nonce: string, rest: Partial<checkpoint.Checkpoint> = {}) =>
  checkpoint.Checkpoint.create({ store: utf8("child"), snapshot: utf8(nonce), nonce: utf8(nonce), ...rest });

describe("among checkpoints", () => {
  /** "b<a" builds on a, "!" marks an erasure, "?" one that is cut, "=e" one that repeats e, and "-r" one that replaces r. */
  function checkpointsOf(text: string) {
    const all = new Checkpoints();
    const author = new Uint8Array(32) as PubKey;
    const names = new Map<string, Uint8Array>();
    for (const word of text.split(" ")) {
      const named = (mark: string) =>
        word.includes(mark) ? [names.get(word[word.indexOf(mark) + 1]!)!] : [];
      const given = givenOf(word[0]!, {
        basis: named("<")[0] ?? utf8(""),
        isErasure: word.includes("!"),
        repeats: named("="),
        replaces: named("-"),
        isReturn: false,
      });
      names.set(word[0]!, checkpointName(author, given));
      all.add({ id: ZERO_ID, author, counts: !word.includes("?") }, given);
    }
    return { all, get: (letter: string) => all.get(names.get(letter)) };
  }
  const lettersOf = (some: readonly { snapshot: Uint8Array }[]) =>
    some.map(({ snapshot }) => Buffer.from(snapshot)).join("");

  it.each([
    ["any is better than none", "a", "", "a"],
    ["the later of two rivals is better", "a b c", "b", "c"],
    ["one that is cut is never better", "a b?", "a", ""],
    ["a repeated op changes nothing", "a b a", "b", ""],
    ["none undoes an erasure", "a e<a! b<a c<e", "e", "c"],
    ["an erasure is better than a later one without it", "a e<a! b<a", "b", "e"],
    ["the later erasure decides", "e! f! a<e", "a", "f"],
    ["an erasure that is cut protects nothing", "e!? a<e b", "a", "b"],
  ])("%s", (_, text, own, better) => {
    const { all, get } = checkpointsOf(text);
    expect(lettersOf(all.all().filter((each) => isBetter(each, get(own))))).toBe(better);
  });

  it("an erasure is missed until a line builds on it or repeats it", () => {
    const { all, get } = checkpointsOf("e! f! g!? a<e b<a=f");
    expect(["", "a", "b"].map((own) => lettersOf(all.erasuresMissedBy(get(own))))).toEqual(["ef", "f", ""]);
    expect(lettersOf(lineOf(get("b")))).toBe("bae");
  });

  it("a rival stays replaced for all that build on its replacement", () => {
    const { get } = checkpointsOf("r a-r b<a");
    expect(["", "r", "b"].map((own) => replacedBy(get(own)))).toEqual([[], [], [get("r")!.name]]);
  });
});

it("a root has the checkpoints of its admins, of which those beyond a cut do not count", async () => {
  const ann = await StoreHolder.found("ann");
  const ben = await ann.admit("ben", Role.ADMIN);
  const cy = await ann.admit("cy");
  for (const device of [ann, cy, ben]) await device.root.submitNote(checkpointOp(givenOf(device.name)));
  await ann.root.submitNote(checkpointOp(givenOf("other", { store: utf8("other child") })));
  await ann.remove(ben);
  for (const device of [ben, cy]) await ann.pull(device);
  const byStore = checkpointsIn(ann.root);
  const found = byStore.get(bytesKey(utf8("child")))!.all();
  expect(found.map(({ snapshot, counts }) => `${Buffer.from(snapshot).toString()} ${counts}`).sort()).toEqual(
    ["ann true", "ben false"],
  );
  const name = sha256(Buffer.concat([ann.signer.publicKey, checkpoint.Checkpoint.toBinary(givenOf("ann"))]));
  expect([byStore.size, found.find(({ counts }) => counts)!.name]).toEqual([2, name]);
});

it("a checkpoint changes the version of the root's ops, and a write does not", async () => {
  const ann = await StoreHolder.found("ann");
  const before = systemVersion(ann.root);
  await ann.put("k", "v");
  expect(systemVersion(ann.root)).toBe(before);
  await ann.root.submitNote(checkpointOp(givenOf("a")));
  expect(systemVersion(ann.root)).not.toBe(before);
  expect(systemVersion({ replica: partOf({ projection: { isSystemBehind: true } }) })).toBeUndefined();
});

it("an op that has a known kind, or is malformed, is not a checkpoint", () => {
  const op = checkpointOp(givenOf("a"));
  const bytes = weaver.SystemOp.toBinary({ ...op, schema: 0 });
  const malformed = weaver.SystemOp.fromBinary(bytes.with(bytes.indexOf(5), 0x7f));
  const named = { ...op, op: { oneofKind: "setName" as const, setName: { name: "" } } };
  expect([op, named, malformed].map(checkpointIn)).toEqual([givenOf("a"), undefined, undefined]);
});

describe("a checkpoint covers", () => {
  const endOf = async ({ store, device }: Copy, agoMs: number) =>
    (await coveredEnd(store, { untilMs: device.clock.now() - agoMs })).lastWseq;

  it.each([
    [0, 4],
    [1, 3],
    [1_000, 3],
    [2_001, 1],
  ])(
    "of three writes a second apart, with a window of %i ms, the log up to %i",
    async (windowMs, lastWseq) => {
      expect(await endOf(await Copy.create("abc"), windowMs)).toBe(lastWseq);
    },
  );

  it("no write that has arrived within the window, however old its date is", async () => {
    const ann = await Copy.create("a");
    const ben = await (await ann.copyFor("ben")).put("b");
    ann.device.clock.advance(100_000);
    await ann.pull(ben);
    expect(await endOf(ann, 1)).toBe(2);
    expect(await coveredEnd(ann.store, { untilMs: Infinity })).toEqual({ lastWseq: 3, bytes: Infinity });
  });

  it("as many bytes as it was asked to find, unless it is cancelled", async () => {
    const { store, device } = await (await Copy.create("")).put("abc", new Uint8Array(STEP_BYTES));
    const untilMs = device.clock.now();
    const bytes = store.log.at(2).intention.body.length + store.log.at(3).intention.body.length;
    expect(await coveredEnd(store, { untilMs, bytesMax: bytes })).toEqual({ lastWseq: 3, bytes });
    await expect(coveredEnd(store, { untilMs, signal: AbortSignal.abort() })).rejects.toThrow("aborted");
  });

  it.each([
    [true, 4],
    [false, 3],
  ])(
    "no write that a cut from within the window has judged (the cut names its member: %s)",
    async (isNamed, lastWseq) => {
      const ann = await Copy.create("a");
      const ben = await ann.copyFor("ben");
      const cy = await ann.copyFor("cy");
      await (await ann.put("b")).pull(await cy.put("c"));
      await ann.pull(await ben.put("d"));
      await ann.cut(cy);
      const cutMs = ann.device.clock.now();
      ann.device.clock.advance(1_000);
      await ann.cut(ben, { isNamed });
      expect([await endOf(ann, ann.device.clock.now() - cutMs), await endOf(ann, 0)]).toEqual([lastWseq, 7]);
    },
  );

  it("a write that a covered cut has judged", async () => {
    const ann = await Copy.create("");
    const ben = await (await ann.copyFor("ben")).put("b");
    await ann.cut(ben);
    expect(await endOf(await (await ann.prune()).pull(ben), 0)).toBe(2);
  });

  it("no write of a present writer whose key may still come", async () => {
    const ann = await Copy.create("a", { isEncrypted: true });
    const ben = await ann.copyFor("ben");
    await ann.pull(await ben.put("b"));
    ann.store.gate.set("locked", () => ({ kind: "locked", authors: ["ben"] }));
    expect(await endOf(ann, 0)).toBe(2);
    await expect(coveredEnd(ann.store, { untilMs: Infinity })).rejects.toThrow("key");
    await ann.device.remove(ben.device, Role.READER);
    expect(await endOf(ann, 0)).toBe(3);
  });
});
