/**
 * A node that serves a todo list as its web page: `node main.js DATA [PORT [INVITE]]`. With an invite, it
 * joins the list of the node that created the invite. `lattice --data DATA` controls this node.
 */
import { once } from "node:events";
import { join } from "node:path";
import { openRuntime } from "@lattice/runtime";

const [dataDirectory = "data", port = "0", invite] = process.argv.slice(2);

await using node = await openRuntime({
  dataDirectory,
  // Only peers on this machine can connect. Without `listen`, peers on other machines can, too.
  listen: [{ host: "127.0.0.1" }],
  web: { port: Number(port), pageDirectory: join(import.meta.dirname, "page") },
});
const { stores } = await node.client.store.list({});
if (!stores.some(({ name }) => name === "todo")) {
  if (invite === undefined) await node.client.store.create({ name: "todo" });
  else
    for await (const { stage } of node.client.node.join({ token: invite })) console.log(`joining: ${stage}`);
}
console.log(node.web!.link());
await Promise.race([once(process, "SIGINT"), once(process, "SIGTERM")]);
