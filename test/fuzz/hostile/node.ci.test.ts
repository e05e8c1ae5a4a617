/** A node and a command with a small heap get crowded requests and files. */
import { createReadStream, readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:http2";
import { connect as connectSocket } from "node:net";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { ExportWriter } from "../../../packages/wire/rpc/src/backup/export-file.ts";
import { importExport } from "../../../packages/wire/rpc/src/backup/index.ts";
import { kvstore, kvstoreV1 } from "../../../packages/kvstore/src/index.ts";
import { BATCH_BYTES_MAX, WRITE_OVERHEAD_BYTES } from "../../../packages/kvstore/src/limits.ts";
import { daemon } from "../../../packages/proto/src/index.ts";
import { Daemon, KeyValues } from "../../harness/daemons/index.ts";
import { app } from "../../harness/stores/ops.ts";
import { World } from "../../harness/stores/world.ts";
import { suiteDirectory } from "../../harness/temporary-directory.ts";
import * as crowded from "./crowded.ts";

const { emptyItems, field, jsonList, repeated, unknownFields } = crowded;
const LARGE = 8_000_000;
const has = (excess: string): string => `the request has more than ${excess}: send less at once`;
const TOO_MANY = has("65536 elements");

const directory = suiteDirectory();
const node = new Daemon({
  directory: join(directory, "data"),
  env: { NODE_OPTIONS: crowded.SMALL_HEAP, LATTICE_WEB: "0" },
});
let url: string;
let keys: KeyValues;

beforeAll(async () => {
  url = new URL((JSON.parse(await node.start("--json")) as { web: string }).web).origin;
  await node.answer("store", "create", "notes", "--root");
  keys = await KeyValues.connect(node);
});
afterEach(() => keys.put("still", "there"));
afterAll(async () => {
  await keys.client.close();
  await node.kill();
});

/** Returns the text of the status. */
function callSocket(path: string, message: Uint8Array): Promise<string> {
  const createConnection = () => connectSocket(join(node.dataDirectory, "lattice.sock"));
  const session = connect("http://localhost", { createConnection });
  const head = Buffer.alloc(5);
  head.writeUInt32BE(message.length, 1);
  return new Promise<string>((resolve, reject) => {
    const onStatus = (fields: Record<string, unknown>): void => {
      if ("grpc-status" in fields) resolve(decodeURIComponent(String(fields["grpc-message"])));
    };
    session
      .on("error", reject)
      .request({ ":method": "POST", ":path": path, "content-type": "application/grpc", te: "trailers" })
      .on("response", onStatus)
      .on("trailers", onStatus)
      .on("error", reject)
      .on("close", () => reject(new Error("the call ended without a status")))
      .resume()
      .end(Buffer.concat([head, message]));
  }).finally(() => session.destroy());
}

async function post(path: string, body: string | Buffer): Promise<[number, string]> {
  const token = readFileSync(join(node.dataDirectory, "lattice.token"), "utf8").trim();
  const binary = path.startsWith("api/") ? "application/x-protobuf" : "application/proto";
  const type = typeof body === "string" ? "application/json" : binary;
  const headers = { authorization: `Bearer ${token}`, "content-type": type };
  const response = await fetch(`${url}/${path}?store=notes`, { method: "POST", headers, body });
  return [response.status, await response.text()];
}

describe("the socket", () => {
  const callOf = (method: string, message: Uint8Array): Uint8Array =>
    daemon.CallRequest.toBinary(daemon.CallRequest.create({ store: "notes", method, message }));
  it.each<[string, Uint8Array, string]>([
    ["lattice.daemon.v1.DynamicStoreService/Call", callOf("Batch", emptyItems(LARGE)), TOO_MANY],
    ["lattice.daemon.v1.DynamicStoreService/Subscribe", callOf("Watch", unknownFields(LARGE)), TOO_MANY],
    ["lattice.daemon.v1.StoreService/Pipeline", repeated([0x12, 0], LARGE), TOO_MANY],
    ["lattice.daemon.v1.StoreService/Export", field(2, repeated([0x1a, 0], LARGE)), TOO_MANY],
    ["lattice.daemon.v1.NodeService/GetStatus", crowded.nestedGroups(10_000), has("512 levels")],
    ["grpc.reflection.v1.ServerReflection/ServerReflectionInfo", unknownFields(LARGE), TOO_MANY],
  ])("refuses a crowded request of %s", async (path, message, text) => {
    expect(await callSocket(`/${path}`, message)).toBe(text);
  });

  it("refuses a crowded call in a pipeline", async () => {
    const calls = [{ method: "Batch", message: emptyItems(LARGE) }];
    const reply = await keys.client.store.pipeline({ store: "notes", calls });
    expect(reply).toMatchObject({ errorCode: "too-large", errorMessage: TOO_MANY });
  });
});

describe("HTTP", () => {
  const connectPath = "lattice.kvstore.v1.KvStore/Batch";
  it.each<[string, string, () => string | Buffer, string]>([
    ["binary", "api/KvStore/Batch", () => emptyItems(LARGE), TOO_MANY],
    ["binary", connectPath, () => emptyItems(LARGE), TOO_MANY],
    ["objects", "api/KvStore/Batch", () => `{"writes":${jsonList("{}", LARGE)}}`, TOO_MANY],
    ["objects", connectPath, () => `{"writes":${jsonList("{}", LARGE)}}`, TOO_MANY],
    ["strings", "api/StoreService/PutFile", () => `{"chunkHashes":${jsonList('""', LARGE)}}`, TOO_MANY],
    ["names", "api/KvStore/Put", () => crowded.jsonNames(300_000), has("262144 fields and numbers")],
    ["levels", "api/KvStore/Put", () => `{"key":${crowded.jsonLevels(LARGE / 2)}}`, has("512 levels")],
  ])("refuses crowded %s at %s", async (_, path, body, text) => {
    const [status, answer] = await post(path, body());
    expect(answer).toContain(text);
    if (path !== connectPath) expect(status).toBe(413);
  });

  it("refuses a number with millions of digits", async () => {
    const answer = await post("api/StoreService/PutFile", `{"size":"${"9".repeat(LARGE)}"}`);
    expect(answer).toEqual([400, expect.stringContaining("has more than 100 characters")]);
  });

  it("takes a batch with as many writes as can fit into an intention", async () => {
    const length = Math.floor(BATCH_BYTES_MAX / (WRITE_OVERHEAD_BYTES + 1));
    const batch = { writes: Array.from({ length }, () => ({ key: "aw==", value: "", delete: false })) };
    const bytes = kvstoreV1.BatchRequest.toBinary(kvstoreV1.BatchRequest.fromJson(batch));
    for (const body of [JSON.stringify(batch), Buffer.from(bytes)])
      expect((await post("api/KvStore/Batch", body))[0]).toBe(200);
  });
});

describe("an import", () => {
  function importText(name: string, text: string) {
    writeFileSync(join(directory, name), text);
    return node.run(["store", "import", join(directory, name), "--store", "notes"]);
  }

  it("refuses a row of 30 MB of commas", async () => {
    const { code, err } = await importText("commas.csv", `key,value\n${",".repeat(30_000_000)}\n`);
    expect([code, err]).toEqual([1, expect.stringContaining("10 million cells")]);
  });

  it("takes the most crowded value that a store can hold", async () => {
    const line = `{"key":"c","value":${jsonList("{}", (512 << 10) - 6)}}\n`;
    const { code, err } = await importText("objects.jsonl", line);
    expect(code, err).toBe(0);
  });
});

/** What is valid in an intention cannot change, so its elements are bounded only by its size. */
it("a node applies and shows the most crowded operations that a member can sign", async () => {
  const world = new World(kvstore);
  const length = (1 << 20) - 64;
  const chain = [{ ...world.genesis, intention: world.first }];
  for (const payload of [emptyItems(length), emptyItems(length)])
    chain.push(world.forge(world.owner, chain.at(-1)!.intention, { ops: app(payload) }));
  const { body: genesis, signature: genesisSignature } = world.genesis;
  const { author, seq, id } = chain.at(-1)!.intention;
  const stores = [{ genesis, genesisSignature, tips: [{ author, seq: BigInt(seq), id }] }];
  const writer = new ExportWriter();
  const file = join(directory, "crowded.lattice");
  writeFileSync(
    file,
    Buffer.concat([
      writer.header(daemon.ExportHeader.create({ exporter: author, stores })),
      ...chain.map(({ body, signature }) =>
        writer.batch(daemon.ExportBatch.create({ bodies: [body], signatures: [signature!] })),
      ),
      writer.signature(world.owner),
    ]),
  );
  await importExport(keys.client, createReadStream(file));
  const { stores: all } = await keys.client.store.list({});
  const store = all.map((each) => Buffer.from(each.id).toString("hex")).find((each) => each !== keys.store)!;
  const { intentions } = await keys.client.store.history({ store });
  expect(intentions[0]!.summary).toContain("an operation with more than 65536 elements");
});
