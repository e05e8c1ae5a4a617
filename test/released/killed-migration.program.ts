/** Migrates the stores in a directory, and is killed as soon as the first of those writes is on disk. */
import { openRuntime } from "../../packages/runtime/src/index.ts";

const [dataDirectory, root] = process.argv.slice(2) as [string, string];
const { node } = await openRuntime({ dataDirectory, listen: [], discovery: false, portMapping: false });
for (const { store } of node.entries())
  store?.listen({ witnessed: () => process.kill(process.pid, "SIGKILL") });
await node.migrate(node.open(root));
throw new Error("the migration has written nothing");
