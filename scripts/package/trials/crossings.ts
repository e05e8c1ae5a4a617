/** Each package has its own copy of our code and types. This program passes values from one package to another. */
import type { Use } from "./uses.ts";

/** `EXAMPLE_TYPES` writes it and checks its types. */
export const CROSSINGS_PROGRAM = `
  import { DatabaseSync } from "node:sqlite";
  import * as api from "@lattice/api";
  import { defineApp, LatticeError, problemOf, table } from "@lattice/app";
  import { defineJsonStore } from "@lattice/app/store";
  import { nativeDevice, type SqlValue } from "@lattice/bindings";
  import * as browser from "@lattice/browser";
  import { pageDevice } from "@lattice/browser/device";
  import type { httpClient } from "@lattice/http-client";
  import * as kernel from "@lattice/kernel";
  import { kvstore, KvStoreClient, mapOf } from "@lattice/kvstore";
  import * as runtime from "@lattice/runtime";
  import * as store from "@lattice/store";
  import { MemoryReplica } from "@lattice/testkit";
  import type { LatticeProvider } from "@lattice/yjs";
  import { z } from "zod";

  const listen = [{ host: "127.0.0.1" }];
  const score = defineJsonStore({ type: "example:score", op: z.object({}), apply: () => {}, read: () => 0 });
  const app = defineApp({ tables: { notes: table({ text: z.string() }) }, types: [score] });

  const team = await app.on({ device: runtime.folderDevice("of-folder", { listen }) }).create("flat");
  await team.tables.notes.insert({ text: "a folder" });
  await team.storeOf(score).submit({});
  console.log((await team.tables.notes.list())[0].text);
  const handle: runtime.StoreHandle<unknown> = team.store;
  await team.close();

  const database = new DatabaseSync(":memory:");
  const phone = nativeDevice({
    sqlite: (text, values) => database.prepare(text).all(...values).map((row) => Object.values(row) as SqlValue[]),
    getRandomValues: (bytes) => crypto.getRandomValues(bytes),
  });
  console.log("a phone with", await app.on({ device: phone }).resume());
  await phone.close();

  await using node = await runtime.openRuntime({ dataDirectory: "of-node", listen, types: [kvstore, score] });
  const { id } = await node.client.store.create({ name: "notes" });
  const notes = mapOf(api.methodsOfStore(node.client, { store: id, service: KvStoreClient }));
  const original = node.node.open(api.idText(id));
  await using copy = await kernel.openStore({ directory: "of-kernel", type: kvstore, copyOf: original });
  await kernel.admit(original, copy.author);
  await kernel.syncStores(original, copy);
  await mapOf(copy.methods).set("from", "the kernel");
  await kernel.syncStores(copy, original);
  console.log(await notes.get("from"));

  const error = await node.client.store.resolve({ store: "missing" }).catch((thrown: unknown) => thrown);
  const classes: (typeof LatticeError)[] = [LatticeError, ...[api, browser, kernel, runtime, store].map((each) => each.LatticeError)];
  console.log(classes.every((each) => error instanceof each), typeof problemOf(error).text);
  await new MemoryReplica(kvstore, { author: "ann" }).methods.count({});

  /** These need a page or a server, so only their types are checked. */
  function notRun(page: browser.PageStore<unknown>, http: ReturnType<typeof httpClient>, text: import("@lattice/app").OpenText) {
    app.on({ device: pageDevice({}) });
    const handles: runtime.StoreHandle<unknown>[] = [handle, page];
    const client: api.LatticeClient = http;
    const provider: LatticeProvider = text.provider;
    const handlers = (facts: api.ProcessFacts) => api.nodeHandlers(node.node, facts);
    // @ts-expect-error This is not a device.
    app.on({ device: {} });
    // @ts-expect-error This is not a share.
    app.on({ device: { ...phone, share: () => ({ close: async () => {} }) } });
    // @ts-expect-error A copy of the properties lacks the methods.
    kernel.syncStores(copy, { ...copy });
    // @ts-expect-error This error lacks the brand.
    const refusal: store.Refusal = new Error("no");
    // @ts-expect-error Only a history makes marks.
    const mark: kernel.History["end"] = {};
  }
`;

export const CROSSINGS: Use = {
  command: ["node", "my-app/examples/crossings.ts"],
  expected: /^a folder\na phone with undefined\nthe kernel\ntrue string\n$/,
};

const FOR_PHONES = [
  "app",
  "app/store",
  "app/tanstack",
  "bindings",
  "counter",
  "kvstore",
  "list",
  "logstore",
  "set",
  "store",
];

/** Prints each module of Node that the libraries for phones load under the conditions of React Native. */
export const NATIVE_IMPORTS: Use = {
  files: () => ({
    "my-app/native-imports.js": `
      import { isBuiltin, registerHooks } from "node:module";
      registerHooks({
        resolve(name, context, next) {
          if (isBuiltin(name)) console.log(context.parentURL, "imports", name);
          return next(name, context);
        },
      });
      for (const name of ${JSON.stringify(FOR_PHONES)}) await import("@lattice/" + name);
      console.log("loaded");
    `,
  }),
  command: ["node", "--conditions=react-native", "my-app/native-imports.js"],
  expected: /^loaded\n$/,
};
