import type { Channel } from "@lattice/net";
import { sync } from "@lattice/proto";
import { decodeFrame, encodeFrame, SYNC_PROTOCOL } from "@lattice/sync";
import { expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { accountOf, founder } from "./account-scene.ts";

it("a keeper that is too old is listed so, and saves no account until its update", async () => {
  await using mesh = new Mesh();
  const { laptop } = await founder(mesh);
  await mesh.until(async () => (await accountOf(laptop)).saved);
  await mesh.keeper().stop();

  const old = mesh.network.attach("keeper", mesh.keeper().self);
  const answer = async (channel: Channel): Promise<void> => {
    for await (const bytes of channel.frames) {
      const frame = decodeFrame(bytes);
      if (frame.oneofKind !== "hello") continue;
      if (frame.hello.version === 0) return channel.abort();
      const hello = sync.Hello.create({ ...frame.hello, software: "0.5.0" });
      await channel.send(encodeFrame({ oneofKind: "hello", hello }));
    }
  };
  old.handle(SYNC_PROTOCOL, (channel) => void answer(channel).catch(() => channel.abort()));
  await mesh.pass(120_000);

  const update = expect.stringContaining("its operator must update it");
  expect(await accountOf(laptop)).toMatchObject({
    saved: false,
    teams: [{ saved: false }],
    whyUnsaved: update,
  });
  const signingOut = (await laptop.node.account()).signOut(new AbortController().signal);
  await expect(signingOut).rejects.toMatchObject({ message: update });
  const { keepers } = await laptop.client.store.listKeepers({ store: "flat" });
  expect(keepers).toMatchObject([{ live: true, summary: "needs an update, has everything" }]);

  await old.close();
  mesh.keeper().start();
  await mesh.until(async () => (await accountOf(laptop)).saved, 120_000);
});
