/** Gives each door of a program some input past a limit. */
import { join } from "node:path";
import { PassThrough, Readable } from "node:stream";
import { openStore } from "../../packages/kernel/src/index.ts";
import { kvstore, mapOf, type KvMap } from "../../packages/kvstore/src/index.ts";
import { folderDevice, openMap, type SharedMap } from "../../packages/runtime/src/index.ts";
import { defineApp, table } from "../../packages/sdk/app/src/index.ts";
import { defineJsonStore, jsonClient, type TypedJsonClient } from "../../packages/store/src/index.ts";
import { serveStore } from "../../packages/stream/src/index.ts";
import { rows as rowsType } from "../../packages/types/rows/src/index.ts";
import { serveSteps } from "../harness/capped-program.ts";

const HUGE = 200e6;
const JUNK = Buffer.alloc(50_000, 22);
const OFFLINE = { listen: [], discovery: false, portMapping: false };

const anything = {
  "~standard": {
    version: 1 as const,
    vendor: "test",
    validate: (value: unknown) => ({ value: value as never }),
  },
};
const last = defineJsonStore({
  type: "test:last",
  op: anything,
  apply: (state, op) => state.set("last", op),
  read: (state): unknown => state.get("last"),
});

/** The system gives these bytes no memory until they are copied, and the engine does the same for this text. */
const hugeBytes = (): Uint8Array => new Uint8Array(HUGE);
const hugeText = (): string => "x".repeat(HUGE);
const deepValue = (): never => JSON.parse("[".repeat(50_000) + "]".repeat(50_000)) as never;

let shared: SharedMap;
let map: KvMap;
let json: TypedJsonClient<never, unknown>;
let rows: { insert(row: { value: never }): Promise<unknown>; list(options?: object): Promise<unknown> };
let served: Awaited<ReturnType<typeof openStore>>;

const STEPS = {
  async openKernel(folder: string) {
    const store = await openStore({ directory: join(folder, "map"), type: kvstore });
    served = store;
    map = mapOf(store.methods);
    json = jsonClient(last, (await openStore({ directory: join(folder, "json"), type: last })).methods);
  },

  /** The first program on a folder becomes its owner. */
  async openFolder(folder: string) {
    map = shared = await openMap(folder, { ...OFFLINE, types: [last], web: { port: 0 } });
    const device = folderDevice(folder, { ...OFFLINE, types: [last] });
    json = jsonClient(last, (await device.create(`json-${process.pid}`, { type: last })).client);
    await device.create(`rows-${process.pid}`, { type: rowsType });
    const app = defineApp({ tables: { notes: table({ value: anything }) } });
    rows = (await app.on({ folder }).create(`team-${process.pid}`)).tables.notes;
  },

  address: () => ({
    url: shared.runtime.web!.url,
    map: shared.id,
    json: `json-${process.pid}`,
    rows: `rows-${process.pid}`,
  }),

  async writeAndRead(text: string) {
    await map.set("small", text);
    return await map.get("small");
  },

  "huge bytes": () => map.set("k", hugeBytes()),
  "a huge text": () => map.set("k", hugeText()),
  "a huge text in an object": () => map.set("k", { text: hugeText() }),
  "a huge key": () => map.set(hugeText(), "v"),
  "a deep value": () => map.set("k", deepValue()),
  "a large request": () => shared.client.put({ key: Uint8Array.of(1), value: new Uint8Array(33 << 20) }),
  "a deep operation": () => json.submit({ x: deepValue() } as never),
  "a huge operation": () => json.submit({ x: hugeText() } as never),
  "a deep field": () => rows.insert({ value: deepValue() }),
  "a huge field": () => rows.insert({ value: hugeText() as never }),
  "a deep filter": () => rows.list({ where: { value: { in: deepValue() } } }),

  async "a stranger's endless bytes"() {
    const chunks = Array.from({ length: HUGE / 50_000 }, () => JUNK);
    const stream = {
      readable: Readable.from(chunks, { objectMode: false }),
      writable: new PassThrough().resume(),
    };
    const { error } = await serveStore(served, stream);
    if (error !== undefined) throw error;
  },
};

export type Steps = typeof STEPS;

serveSteps(STEPS);
