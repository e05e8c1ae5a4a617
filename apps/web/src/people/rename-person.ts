import { lattice } from "../connection/lattice.ts";
import { keys, reloadStores } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";

export async function renamePerson(name: string): Promise<void> {
  await lattice.node.renamePerson({ name });
  await reloadPerson();
}

/** The stores show the name of the person too. */
export async function reloadPerson(): Promise<void> {
  await Promise.all([queryClient.invalidateQueries({ queryKey: keys.node }), reloadStores()]);
}
