/** Devices that share the store `team`. */
import { join } from "../../../test/harness/nodes/client-steps.ts";
import type { Device, Settings } from "../../../test/harness/nodes/device.ts";
import type { Mesh } from "../../../test/harness/nodes/mesh.ts";

export const store = "team";

/** Ann, who has created the store with her first type. */
export async function founder(mesh: Mesh, settings?: Settings): Promise<Device> {
  await (await mesh.node("ann", settings)).setName("ann");
  await mesh.device("ann").client.store.create({ name: store });
  return mesh.device("ann");
}

/** Ben, who has joined it. */
export async function guest(mesh: Mesh): Promise<Device> {
  await (await mesh.node("ben")).setName("ben");
  await join(mesh.device("ben"), (await mesh.device("ann").client.store.invite({ store })).token);
  return mesh.device("ben");
}
