/** One JSON type gives the same answers in the testkit, the kernel, a node, the command and a cluster. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { ClusterCommands } from "../../../apps/cli/test/cluster/cluster-commands.ts";
import { run, temporaryDirectory } from "../../../apps/cli/test/harness.ts";
import { systemNodeAccess } from "../../../apps/cli/src/node-access.ts";
import { methodsOfStore } from "../../../packages/api/src/index.ts";
import { openLatticeClient } from "../../../packages/consensus/cluster/src/client/lattice-client.ts";
import { openStore } from "../../../packages/kernel/src/index.ts";
import { MemoryReplica } from "../../../packages/proof/testkit/src/index.ts";
import { folderDevice, openRuntime } from "../../../packages/runtime/src/index.ts";
import { seats } from "../../../packages/sdk/app/test/types/seats.ts";
import { jsonClient, type JsonClient, type Methods } from "../../../packages/store/src/index.ts";
import { until } from "../../harness/until.ts";

const listen = [{ host: "127.0.0.1" }];
const { service } = seats.json;

async function expectCallsToWork(methods: Methods<JsonClient>): Promise<void> {
  const { submit, read, query, watchQuery } = jsonClient(seats, methods);
  const guests = watchQuery("guestAt", { seat: "a1" })[Symbol.asyncIterator]();
  expect((await guests.next()).value).toBeNull();
  const id = await submit({ seat: "a1", guest: "Ann" });
  expect(id).toMatch(/^[\da-f]{80}$/);
  expect((await guests.next()).value).toBe("Ann");
  await guests.return!();
  await expect(submit({ seat: "a1", guest: "Ben" })).rejects.toThrow("the seat is taken");
  expect([await read(), await query("guestAt", { seat: "a1" })]).toEqual([1, "Ann"]);
  expect(await query("refusals", { id })).toEqual([]);
}

/** Follows `expectCallsToWork`. */
async function expectCommandsToWork(command: (...words: string[]) => ReturnType<typeof run>): Promise<void> {
  expect((await command("submit", "seat=a2", "guest=Ben")).out).toMatch(/^[\da-f]{80}\n$/);
  expect((await command("guest-at", "seat=a2")).out).toBe("Ben\n");
  expect(JSON.parse((await command("guest-at", "seat=a1", "--json")).out)).toEqual({ value: "Ann" });
  expect((await command("refusals")).out).toBe("[]\n");
  expect((await command("guest-at")).err).toContain("invalid arguments for guestAt: seat:");
}

it("runs in the testkit", () => expectCallsToWork(new MemoryReplica(seats, { author: "ann" }).methods));

it("runs in the kernel", async () => {
  await using store = await openStore({ directory: temporaryDirectory(), type: seats });
  await expectCallsToWork(store.methods);
});

it("runs on a device", async () => {
  await using store = await folderDevice(temporaryDirectory(), { listen }).create("hall", { type: seats });
  await expectCallsToWork(store.client);
});

it("runs in a node, and in its command", async () => {
  await using node = await openRuntime({ dataDirectory: temporaryDirectory(), listen, types: [seats] });
  await node.client.store.create({ name: "hall", type: seats.type });
  await expectCallsToWork(methodsOfStore(node.client, { store: "hall", service }));
  const access = { ...systemNodeAccess, connect: async () => ({ ...node.client, close: async () => {} }) };
  const env = { LATTICE_DATA: node.dataDirectory, LATTICE_STORE: "hall" };
  await expectCommandsToWork((...words) => run(words, { access, env }));
});

it("runs in a cluster, and in its command", async () => {
  const cluster = await ClusterCommands.ofEmpty("n1");
  const module = join(import.meta.dirname, "../../../packages/sdk/app/test/types/seats.ts");
  await cluster.begin("n1", [...cluster.initial("n1"), "--types", module, "--store", "hall=example:seats"]);
  // The member creates its stores once it has a leader.
  await until(() => cluster.answer("store", "hall", "read"));
  await using client = await openLatticeClient({ endpoints: [cluster.env.LATTICE_ENDPOINTS] });
  await expectCallsToWork(methodsOfStore(client, { store: "hall", service }));
  await expectCommandsToWork((...words) => cluster.run("store", "hall", ...words));
});
