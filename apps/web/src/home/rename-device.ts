import { lattice } from "../connection/lattice.ts";
import { keys } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";

export async function renameDevice(name: string): Promise<void> {
  await lattice.node.setName({ name });
  await queryClient.invalidateQueries({ queryKey: keys.node });
}
