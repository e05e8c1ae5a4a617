/** An app on a simulated node. */
import { LocalDevice } from "@lattice/handle/host";
import { kvstore } from "@lattice/kvstore";
import { rows } from "@lattice/rows";
import { z } from "zod";
import type { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { defineApp, table, type AppSchema, type Team } from "../src/index.ts";

export const MESH_OPTIONS = { types: [kvstore, rows] };
const tables = { tasks: table({ title: z.string() }) };

export async function appOn(
  mesh: Mesh,
  name: string,
  options: Pick<AppSchema, "account" | "keeperToken"> = {},
) {
  const running = { node: await mesh.node(name), close: async () => undefined };
  const device = new LocalDevice({ start: async () => running, erase: () => undefined });
  return defineApp({ tables, account: {}, ...options }).on({ device });
}

export async function savePhrase({ account }: Awaited<ReturnType<typeof appOn>>): Promise<string> {
  const phrase = (await account.showPhrase())!;
  await account.confirmPhrase(phrase);
  return phrase;
}

export async function titlesOf(team: Team<{ tables: typeof tables }>): Promise<string[]> {
  return (await team.tables.tasks.list()).map(({ title }) => title).sort();
}
