/** A team's pushes follow it to another process. teams.soak.test.ts covers what a fleet shares with a single keeper. */
import { expect, it } from "vitest";
import { LEASE_MS, TICK_MS } from "../../../packages/keeper-fleet/src/limits.ts";
import { DELIVERY_MS, notify, PUSH, pushTeam, SENT } from "../../../packages/keeper/test/push-scene.ts";
import type { FleetProcess } from "../../harness/keepers/fleet-process.ts";
import type { FleetSite } from "../../harness/keepers/fleet-site.ts";
import { useFleet } from "../../harness/keepers/use-fleet.ts";
import { Mesh } from "../../harness/nodes/mesh.ts";

useFleet();

it.each<[string, (owner: FleetProcess) => Promise<unknown>]>([
  ["dies", (owner) => owner.kill()],
  ["stops", (owner) => owner.close()],
])("if its owner %s, a team's owed push is sent once, although no member comes", async (_, end) => {
  await using mesh = new Mesh();
  const { ann, ben, posts } = await pushTeam(mesh);
  const site = mesh.keeper().site as FleetSite;
  await site.stop();
  site.layout = { a: {}, b: {} };
  mesh.keeper().start(PUSH);
  await notify(mesh, ann, [ben], "delivered before");
  await mesh.until(() => posts.sent.length === 1, 60_000);
  posts.answer = () => "hang";
  await notify(mesh, ann, [ben]);
  await mesh.until(() => posts.all.length === 2);
  await Promise.all([ann.stop(), ben.stop()]);
  await mesh.pass(DELIVERY_MS);

  posts.answer = SENT;
  await end(site.processes.find((each) => each.fleetFigures().ownedCount === 1)!);
  await mesh.until(() => posts.sent.length === 2, LEASE_MS + 3 * TICK_MS);
  await mesh.pass(3 * TICK_MS);
  expect(posts.all.map(({ answer }) => answer)).toEqual(["sent", "hang", "sent"]);
  expect(posts.all[2]).toMatchObject({ noticeId: posts.all[1]!.noticeId, parcel: posts.all[1]!.parcel });
});
