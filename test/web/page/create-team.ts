import type { Daemon } from "../../harness/daemons/index.ts";

/** Creates what the page's main button does: a team with its data in a child. Returns its id as addresses have it. */
export async function createTeam(node: Daemon, name: string): Promise<string> {
  return (await node.json<{ id: string }>("team", "create", name)).id.replaceAll("-", "");
}
