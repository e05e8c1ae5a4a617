/** A fleet of the processes `a` and `b` in a mesh. Ann connects to `a`, which so owns her teams. All others connect to `b`. */
import type { Store } from "../../../packages/kernel/src/index.ts";
import type { Node } from "../../../packages/node/src/index.ts";
import type { FleetProcess } from "../../harness/keepers/fleet-process.ts";
import type { FleetSite } from "../../harness/keepers/fleet-site.ts";
import type { Mesh } from "../../harness/nodes/mesh.ts";
import { redeem } from "../../harness/nodes/steps.ts";
import type { Grant } from "../../../packages/keeper/src/index.ts";
import { Role } from "../../../packages/systemstore/src/index.ts";
import { createTeam, DAY_MS, kept } from "../../../packages/keeper/test/kept-team.ts";

export function startFleet(mesh: Mesh, layout: FleetSite["layout"] = { a: {}, b: {} }) {
  const host = mesh.keeper();
  const site = host.site as FleetSite;
  site.layout = layout;
  host.start();
  site.balancer!.send(mesh.device("ann"), "a");
  return { host, site, engines: site.engines, a: site.processes[0]!, b: site.processes[1]! };
}

export async function teamOnA(mesh: Mesh, grant: Partial<Grant> = {}) {
  const fleet = startFleet(mesh);
  const ann = await mesh.node("ann");
  const root = await createTeam(ann, fleet.host.token(grant));
  const token = (await ann.invite(root, { role: Role.WRITER, expiresInMs: 30 * DAY_MS })).token;
  await kept(mesh, ann, root);
  await mesh.until(() => fleet.a.fleetFigures().processCount === 2);
  /** Ann leaves, and all processes die. A newcomer then gets only what the engines have. */
  const loadCold = async () => {
    await ann.close();
    await fleet.site.crash();
    startFleet(mesh);
    const node = await mesh.node("newcomer");
    return { node, root: await redeem(node, token) };
  };
  return { ...fleet, ann, root, loadCold };
}

export function ownedBy(...processes: FleetProcess[]): number[] {
  return processes.map((each) => each.fleetFigures().ownedCount);
}

/** What the keeper has not confirmed. */
export async function lacked(node: Node, root: Store): Promise<{ writes: number; files: number }> {
  const [status] = await (await node.keepers()).status(root);
  return { writes: status!.lackedWriteCount, files: status!.lackedFileCount };
}
