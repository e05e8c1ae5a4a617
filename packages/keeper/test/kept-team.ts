/** Teams on the keepers of a mesh. */
import type { Store } from "@lattice/kernel";
import { toHex } from "@lattice/model";
import type { Node } from "@lattice/node";
import type { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { createRoot } from "../../../test/harness/nodes/steps.ts";
import type { Grant } from "../src/index.ts";

export const DAY_MS = 86_400_000;
/** Long enough for a keeper to close an idle team, and for a member to dial again. */
export const IDLE_WAIT_MS = 150_000;
/** Long enough for the periodic work of a keeper's team. */
export const TICK_WAIT_MS = 40_000;

/** Starts a keeper, and Ann with the encrypted root `team` on it. */
export async function keptTeam(mesh: Mesh, grant: Partial<Grant> = {}) {
  const keeper = mesh.keeper().start();
  const ann = await mesh.node("ann");
  return { keeper, ann, root: await createTeam(ann, mesh.keeper().token(grant)) };
}

export async function createTeam(node: Node, token: string, name = "team"): Promise<Store> {
  const root = await createRoot(node, name, { isEncrypted: true });
  await (await node.keepers()).add(root, { token });
  return root;
}

/** Resolves when every keeper has confirmed all writes and files of a root and its children. */
export function kept(mesh: Mesh, node: Node, root: Store): Promise<void> {
  return mesh.until(async () =>
    (await (await node.keepers()).status(root)).every(
      (each) => each.lackedWriteCount + each.lackedFileCount === 0,
    ),
  );
}

export function fileBytesOn(mesh: Mesh, { genesisHash }: Store): Promise<number> {
  return mesh.keeper().site.fileBytes(toHex(genesisHash));
}
