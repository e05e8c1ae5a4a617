/** A join breaks off before its first session. The inviter has never sent its writes, so they follow a session's opening. */
import { expect, it } from "vitest";
import { put } from "../../../../test/harness/nodes/client-steps.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { get } from "../../../../test/harness/nodes/steps.ts";
import { NodeCore } from "../../src/index.ts";
import { found, stranger, TEAM } from "./scene.ts";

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
