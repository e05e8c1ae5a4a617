/** A join breaks off before its first session. The inviter has never sent its writes, so they follow a session's opening. */
import { kvstore } from "@lattice/kvstore";
import { defineJsonStore } from "@lattice/store";
import { expect, it } from "vitest";
import { put } from "../../../../test/harness/nodes/client-steps.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import {
  createChild,
  createRoot,
  get,
  invite,
  opened,
  redeem,
} from "../../../../test/harness/nodes/steps.ts";
import { NodeCore } from "../../src/index.ts";
import { found, pruneAll, SMALL_LIMITS, stranger, TEAM, warningsOf, WINDOW_MS } from "./scene.ts";

it("a page's awaited call fails for the part, and waits for the rest when a member is back", async () => {
  await using mesh = new Mesh();
  const [ann] = await found(mesh, []);
  for (let count = 0; count < 20; count++) await put(ann, `k${count}`, "v".repeat(60_000), "team");
  const guest = await stranger(mesh);
  mesh.network.throttle("ann", "guest", 1_000);
  const { token } = await ann.client.store.invite(TEAM);
  for await (const _step of guest.client.node.join({ token })) {
    if (guest.node.entries().length === 0) continue;
    mesh.cut(ann, guest);
    break;
  }
  // A page runs the base class.
  const firstSync = () => NodeCore.prototype.firstSync.call(guest.node, guest.node.entries()[0]!.store!);
  await guest.start();
  await expect(firstSync()).rejects.toMatchObject({ code: "unavailable", details: { cause: "partial" } });

  mesh.heal(ann, guest);
  await guest.start();
  await firstSync();
  expect(await get(guest.node.open("team"), "k19")).toHaveLength(60_000);
  await guest.stop();
  await ann.stop();
  await guest.start();
  expect(firstSync()).toBeUndefined();
});

it("the call of a newcomer whose code is too old for the snapshot says to update", async () => {
  const v1 = defineJsonStore({
    type: "test:count",
    op: { "~standard": { validate: (value: unknown) => ({ value: value as object }) } },
    apply: (state) => state.set("count", (state.get("count") ?? 0) + 1),
    read: (state): number => state.get("count") ?? 0,
  });
  await using mesh = new Mesh(SMALL_LIMITS);
  const ann = await mesh.node("ann", { types: [kvstore, defineJsonStore({ previous: v1 })] });
  const root = await createRoot(ann, "team");
  const notes = await createChild(ann, root, "notes", { type: v1.type, windowMs: WINDOW_MS });
  await notes.raise({ schema: 2 });
  await notes.submit({ op: "{}" });
  await pruneAll(mesh, mesh.device("ann"));

  const guest = await mesh.node("guest", { types: [kvstore, v1] });
  await redeem(guest, await invite(ann, root));
  const copy = await opened(guest, "notes");
  await mesh.until(() => expect(warningsOf(mesh.device("guest")).join()).toContain("cannot switch"));
  await expect(NodeCore.prototype.firstSync.call(guest, copy)).rejects.toThrow(
    "newer version of test:count: update it",
  );
});
