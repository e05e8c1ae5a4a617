/** Teams on the keepers of a mesh. */
import { cpSync, readdirSync, renameSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Store } from "@lattice/kernel";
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

/** Stops the keeper, and leaves its directory as it was while it ran. */
export async function crash(mesh: Mesh): Promise<void> {
  const [directory, crashed] = [mesh.keeper().directory, mesh.directoryOf("crashed")];
  cpSync(directory, crashed, { recursive: true });
  await mesh.keeper().stop();
  rmSync(directory, { recursive: true });
  renameSync(crashed, directory);
}

/** The content of a team's files on the keeper's disk, whether or not it counts for the quota. */
export function fileBytesOn(mesh: Mesh, { genesisHash }: { genesisHash: Uint8Array }): number {
  const team = join(mesh.keeper().directory, "teams", Buffer.from(genesisHash).toString("hex"));
  return readdirSync(team, { recursive: true, encoding: "utf8" }).reduce(
    (sum, name) => sum + (/files.[0-9a-f]{64}$/.test(name) ? statSync(join(team, name)).size : 0),
    0,
  );
}
