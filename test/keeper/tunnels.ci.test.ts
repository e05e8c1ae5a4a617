/** Two programs that do not listen, and so reach each other only through a keeper in a process of its own. */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { StreamChannel } from "../../packages/net/src/libp2p/stream-channel.ts";
import { folderDevice } from "../../packages/runtime/src/index.ts";
import { defineApp, table } from "../../packages/sdk/app/src/index.ts";
import { newKeeper, temporaryDirectory } from "../harness/daemons/index.ts";
import { until } from "../harness/until.ts";

const text = {
  "~standard": { version: 1, vendor: "test", validate: (value: unknown) => ({ value }) },
} as const;
const app = defineApp({ tables: { notes: table({ text }) } });
const TEXT_BYTES = 30_000;

it("a write is sent to the keeper once, and not through the tunnel", async () => {
  const keeper = newKeeper();
  await keeper.start();
  const directory = temporaryDirectory();
  const deviceOf = (name: string) =>
    folderDevice(join(directory, name), { listen: [], discovery: false, portMapping: false });
  const send = vi.spyOn(StreamChannel.prototype, "send");
  onTestFinished(() => send.mockRestore());
  const routesOf = (bytesMin: number) =>
    send.mock.calls.flatMap(([frame], at) =>
      frame.length >= bytesMin ? [(send.mock.contexts[at] as StreamChannel).route?.kind] : [],
    );
  const ann = await app.create({ name: "notes", token: await keeper.token(), device: deviceOf("ann") });
  onTestFinished(() => ann.close());
  const ben = await app.join(await ann.invite(), { device: deviceOf("ben") });
  onTestFinished(() => ben.close());

  // A new tunnel carries writes for a moment.
  await until(async () => {
    send.mockClear();
    await ann.tables.notes.insert({ text: randomBytes(TEXT_BYTES).toString("base64") });
    const count = await ann.tables.notes.count();
    await until(async () => (await ben.tables.notes.count()) === count);
    await until(() => routesOf(1).includes("relayed"));
    expect(routesOf(TEXT_BYTES / 2)).toEqual(["direct"]);
  });
});
