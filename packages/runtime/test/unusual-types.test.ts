/** Store types whose optional parts fail, and stores that need an update. Neither may hide what else a node reports. */
import { methodsOfStore } from "@lattice/api";
import { kvstore, KvStoreClient } from "@lattice/kvstore";
import { LatticeError, utf8 } from "@lattice/model";
import { expect, it, onTestFinished } from "vitest";
import { until } from "../../../test/harness/until.ts";
import { openRuntime, type Runtime } from "../src/index.ts";
import { dataDirectory } from "./data-directories.ts";

const store = "team";
const type = "test:unusual";

async function open(changes: object, directory = dataDirectory()): Promise<Runtime> {
  const runtime = await openRuntime({
    dataDirectory: directory,
    listen: [{ host: "127.0.0.1" }],
    serve: false,
    types: [{ ...kvstore, type, ...changes }],
  });
  onTestFinished(() => runtime.close());
  return runtime;
}

async function founder(changes: object): Promise<Runtime> {
  const runtime = await open(changes);
  await runtime.client.store.create({ name: store, type });
  return runtime;
}

function put({ client }: Runtime, key: string) {
  return methodsOfStore(client, { store, service: KvStoreClient }).put({ key: utf8(key), value: utf8("v") });
}

it.each<[string, () => unknown]>([
  ["no subject", () => [{ action: "set" }]],
  ["a number as subject", () => [{ action: "set", subject: 1 }]],
  ["no action", () => [{ subject: "a" }]],
  ["null as an effect", () => [null]],
  ["a text", () => "set a"],
  ["a promise", async () => [{ action: "set", subject: "a" }]],
  ["a rejected promise", () => Promise.reject(new Error("broken"))],
])("lists a write as a change if `describe` returns %s", async (_, describe) => {
  const ann = await founder({ describe });
  await put(ann, "a");
  expect((await ann.client.store.activity({ store })).changes[0]!.text).toBe("made a change");
  const { intentions } = await ann.client.store.history({ store });
  expect(intentions.map(({ text }) => text)).toContain("made a change");
});

it.each([
  [new LatticeError("invalid-argument", "name a key"), ["alone"]],
  [new LatticeError("permission-denied", "only for admins"), ["alone"]],
  [new Error("broken"), ["unchecked", "alone"]],
])("keeps the other concerns if the query `Conflicts` throws %s", async (error, kinds) => {
  const run = (): never => {
    throw error;
  };
  const methods = new Map<string, object>(kvstore.methods);
  methods.set("conflicts", { ...methods.get("conflicts"), run });
  const { concerns } = await (await founder({ methods })).client.node.attention({});
  expect(concerns.filter(({ storeId }) => storeId.length > 0).map(({ kind }) => kind)).toEqual(kinds);
});

it("keeps the position of a store that needs an update, and lists its changes afterwards", async () => {
  const [bens, schema] = [dataDirectory(), kvstore.schema + 1];
  const newer = { schema, schemaOf: () => schema };
  const ann = await founder(newer);
  const { token } = await ann.client.store.invite({ store });
  const old = await open({}, bens);
  const { position } = await old.client.store.activity({});
  for await (const _ of old.client.node.join({ token }));
  await ann.client.store.upgrade({ store });
  await put(ann, "a");
  await old.client.store.sync({ store });
  const request = { prefix: utf8("a"), since: position };
  await expect(old.client.store.activity({ ...request, store })).rejects.toMatchObject({
    code: "unsupported-schema",
  });
  const paused = await old.client.store.activity(request);
  expect(paused.changes).toEqual([]);
  await old.close();
  const { client } = await open(newer, bens);
  await until(async () =>
    expect((await client.store.activity({ ...request, since: paused.position })).changes).toMatchObject([
      { text: "added a" },
    ]),
  );
});
