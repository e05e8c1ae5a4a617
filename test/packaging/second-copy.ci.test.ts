/**
 * A store type can bring its own copy of `@lattice/store`. Each copy must recognize the errors and store
 * types of the other.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { build } from "esbuild";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { callError } from "../../packages/wire/rpc/src/wire/call-error.ts";
import { openStore, type Store } from "../../packages/kernel/src/index.ts";
import { LatticeError } from "../../packages/model/src/index.ts";
import * as own from "../../packages/store/src/index.ts";

const folder = mkdtempSync(join(tmpdir(), "lattice-second-copy-"));
afterAll(() => rmSync(folder, { recursive: true }));

interface Copy extends Pick<typeof own, "Refusal" | "LatticeError" | "isStoreType" | "damagedState"> {
  readonly guestbook: own.StoreType;
}

let copy: Copy;

/** A store type without generated code. */
const GUESTBOOK = `
  import { MessageType, ScalarType } from "@protobuf-ts/runtime";
  import { ServiceType } from "@protobuf-ts/runtime-rpc";
  import { damagedState, defineStore, LatticeError, Refusal } from "@lattice/store";
  export * from "@lattice/store";

  const text = (name) => new MessageType(name, [{ no: 1, name: "text", kind: "scalar", T: ScalarType.STRING }]);
  const Entry = text("guestbook.Entry");
  const service = new ServiceType("guestbook.Guestbook", [{ name: "Sign", I: Entry, O: text("guestbook.Reply") }]);
  class GuestbookClient {
    typeName = service.typeName;
    methods = service.methods;
    options = service.options;
  }
  export const guestbook = defineStore({
    type: "example:guestbook", schema: 1, service: GuestbookClient, payload: Entry, tables: ["entries"],
    apply(tx, { hash, payload }) {
      tx.table("entries").put(hash, Entry.toBinary(payload));
      if (payload.text === "rude") throw new Refusal("be kind");
      if (payload.text === "damaged") throw damagedState("for the test");
      return [];
    },
    commands: {
      async sign({ submit }, { text }) {
        if (text === "") throw new LatticeError("too-large", "nothing is too large for me");
        await submit({ text });
        return { text };
      },
    },
    queries: {}, streams: {},
  });
`;

beforeAll(async () => {
  const outfile = join(folder, "guestbook.mjs");
  await build({
    stdin: { contents: GUESTBOOK, resolveDir: join(import.meta.dirname, "../../packages/logstore") },
    outfile,
    bundle: true,
    platform: "node",
    format: "esm",
    conditions: ["@lattice/source"],
  });
  copy = (await import(pathToFileURL(outfile).href)) as Copy;
  expect(copy.Refusal).not.toBe(own.Refusal);
  expect(copy.LatticeError).not.toBe(own.LatticeError);
});

describe("with another copy of @lattice/store", () => {
  it("refusals are recognized as refusals, and nothing else is", () => {
    expect(new copy.Refusal("no")).toBeInstanceOf(own.Refusal);
    expect(new own.Refusal("no")).toBeInstanceOf(copy.Refusal);
    expect(new copy.LatticeError("internal", "no")).not.toBeInstanceOf(own.Refusal);
    expect(new Error("no")).not.toBeInstanceOf(own.Refusal);
    for (const value of [null, undefined, "Refusal", { name: "Refusal" }])
      expect(value instanceof own.Refusal).toBe(false);
  });

  it("errors are recognized with their codes, unless a code is unknown here", () => {
    const error = new copy.LatticeError("conflict", "no");
    expect(error).toBeInstanceOf(LatticeError);
    expect(LatticeError.from(error)).toBe(error);
    expect(callError(error)).toBe(error);
    expect(copy.damagedState("a row")).toBeInstanceOf(LatticeError);
    const newer = new copy.LatticeError("of-a-later-version" as "conflict", "no");
    expect(newer).not.toBeInstanceOf(LatticeError);
    expect(callError(newer)).toMatchObject({ code: "internal", message: "no" });
    expect(new Error("no")).not.toBeInstanceOf(LatticeError);
  });

  it("errors are not instances of subclasses that are defined here", () => {
    class Special extends LatticeError {}
    class Sterner extends own.Refusal {}
    const special = new Special("conflict", "no");
    expect(special).toBeInstanceOf(Special);
    expect(special).toBeInstanceOf(copy.LatticeError);
    expect(new copy.LatticeError("conflict", "no")).not.toBeInstanceOf(Special);
    expect(new LatticeError("conflict", "no")).not.toBeInstanceOf(Special);
    expect(new Sterner("no")).toBeInstanceOf(Sterner);
    expect(new own.Refusal("no")).not.toBeInstanceOf(Sterner);
  });

  it("store types are recognized as store types", () => {
    expect(own.isStoreType(copy.guestbook)).toBe(true);
    expect(own.isStoreType({ ...copy.guestbook, schema: 2 })).toBe(true);
    for (const value of [undefined, null, 3, {}, { type: "a:b", schema: 1 }, () => copy.guestbook])
      expect(own.isStoreType(value)).toBe(false);
  });
});

describe("a store whose type has its own copy of @lattice/store", () => {
  let store: Store;
  beforeAll(async () => {
    store = await openStore<unknown>({ directory: join(folder, "store"), type: copy.guestbook });
  });
  afterAll(async () => await store.close().catch(() => undefined));

  it("answers, and records the reason of a refusal", async () => {
    expect(await store.state!.call("sign", { text: "ada" })).toEqual({ text: "ada" });
    const before = store.state!.digest();
    await store.state!.call("sign", { text: "rude" });
    const { id } = store.replica.ownChain.tip();
    expect(store.replica.projection.poisonReason(id)).toBe("refused: be kind");
    expect(store.replica.projection.app.table("entries").count()).toBe(1);
    expect(store.state!.digest()).not.toEqual(before);
  });

  it("returns the errors of commands unchanged", async () => {
    await expect(store.state!.call("sign", { text: "" })).rejects.toMatchObject({ code: "too-large" });
  });

  it("reports damage as damage, not as a refusal", async () => {
    const refused = store.replica.projection.poisonCount();
    await expect(store.state!.call("sign", { text: "damaged" })).rejects.toMatchObject({ code: "corrupt" });
    expect(store.replica.projection.poisonCount()).toBe(refused);
  });
});
