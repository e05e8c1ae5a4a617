/** A store type whose methods need roles, on two nodes, through every way to call it. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { connect, type LatticeClient } from "@lattice/api";
import { messageTypesOf } from "@lattice/api/reflecting";
import { httpClient } from "@lattice/http-client";
import { kvstore, kvstoreV1 } from "@lattice/kvstore";
import { utf8 } from "@lattice/model";
import { expect, onTestFinished, test } from "vitest";
import { openRuntime, type Runtime } from "../src/index.ts";
import { dataDirectory } from "./data-directories.ts";

const ROLE = "lattice.options.v1.role";
const ROLES: Readonly<Record<string, string>> = { Delete: "admin", History: "owner", Watch: "writer" };

const methods = [...kvstore.methods].map(([name, method]) => {
  const role = ROLES[method.info.name];
  const info = { ...method.info, options: { ...method.info.options, ...(role && { [ROLE]: role }) } };
  return [name, { ...method, info }] as const;
});
const guarded: typeof kvstore = {
  ...kvstore,
  type: "test:guarded",
  service: { ...kvstore.service, methods: methods.map(([, { info }]) => info) },
  methods: new Map(methods),
};

const store = "list";
/** A valid request of all the methods that these tests call. */
const message = kvstoreV1.GetRequest.toBinary({ key: utf8("k") });

async function open(name: string): Promise<Runtime> {
  const node = await openRuntime({
    dataDirectory: dataDirectory(),
    listen: [{ host: "127.0.0.1" }],
    types: [guarded],
    web: { port: 0 },
  });
  onTestFinished(() => node.close());
  await node.client.node.setName({ name });
  return node;
}

async function team(role: string): Promise<{ ann: Runtime; ben: Runtime }> {
  const [ann, ben] = await Promise.all([open("ann"), open("ben")]);
  await ann.client.store.create({ name: store, type: guarded.type });
  const { token } = await ann.client.store.invite({ store, role });
  for await (const _progress of ben.client.node.join({ token }));
  return { ann, ben };
}

async function setRole({ ann, ben }: { ann: Runtime; ben: Runtime }, role: string): Promise<void> {
  await ann.client.store.setRole({ store, member: "ben", role });
  await ben.client.store.sync({ store });
}

async function clientsOf(node: Runtime): Promise<readonly LatticeClient[]> {
  const token = readFileSync(join(node.dataDirectory, "lattice.token"), "utf8").trim();
  const remote = [
    await connect(join(node.dataDirectory, "lattice.sock")),
    httpClient({ url: node.web!.url, token }),
  ];
  for (const client of remote) onTestFinished(() => client.close());
  return [node.client, ...remote];
}

async function deniedOn({ client }: Runtime): Promise<string[]> {
  return (await client.dynamic.describe({ store })).methods
    .filter(({ denied }) => denied)
    .map(({ name }) => name);
}

test("a method is refused in process, over gRPC, over HTTP and in a pipeline until the role is high enough", async () => {
  const { ann, ben } = await team("writer");
  const refusal = "Delete needs the role admin, but this node is a writer: ask an admin for that role";
  const calls = ["Put", "Delete", "Get"].map((method) => ({ method, message }));
  for (const client of await clientsOf(ben)) {
    await expect(client.dynamic.call({ store, method: "Delete", message })).rejects.toMatchObject({
      code: "permission-denied",
      message: refusal,
    });
    expect(await client.store.pipeline({ store, calls })).toMatchObject({
      messages: { length: 1 },
      errorCode: "permission-denied",
      errorMessage: refusal,
    });
  }
  expect(await deniedOn(ben)).toEqual(["Delete", "History"]);

  await setRole({ ann, ben }, "admin");
  await ben.client.dynamic.call({ store, method: "Delete", message });
  await expect(ben.client.dynamic.call({ store, method: "History", message })).rejects.toThrow(
    "History needs the role owner, but this node is an admin: ask an owner for that role",
  );
  expect([await deniedOn(ann), await deniedOn(ben)]).toEqual([[], ["History"]]);
});

test("a reader's command is refused before it runs, and the description says so", async () => {
  const { ben } = await team("reader");
  const { dynamic } = ben.client;
  await expect(dynamic.call({ store, method: "Put" })).rejects.toThrow(
    "Put needs the role writer, but this node is a reader: ask an admin for that role",
  );
  await dynamic.call({ store, method: "Get", message });
  const described = await dynamic.describe({ store });
  const byName = Object.fromEntries(described.methods.map((method) => [method.name, method]));
  expect(byName).toMatchObject({
    Put: { role: "writer", denied: true },
    Delete: { role: "admin", denied: true },
    Get: { role: "reader", denied: false },
  });
  const reflected = messageTypesOf(described.descriptors).service(described.service).methods;
  expect(reflected.find(({ name }) => name === "Delete")?.options[ROLE]).toBe("admin");
});

test("a stream ends when the role is lowered, and does not start again", async () => {
  const { ann, ben } = await team("writer");
  const watch = () => ben.client.dynamic.subscribe({ store, method: "Watch" })[Symbol.asyncIterator]();
  const running = watch();
  await running.next();
  await setRole({ ann, ben }, "reader");
  await ann.client.dynamic.call({ store, method: "Put", message });
  for (const stream of [running, watch()])
    await expect(stream.next()).rejects.toThrow("Watch needs the role writer");
});
