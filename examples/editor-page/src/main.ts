/**
 * `node main.js DATA [PORT]`: runs a node that pages can join, and a plain web server for the files of the page. Prints two
 * links, each with an invite. `lattice --data DATA` controls the node.
 */
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { extname, join } from "node:path";
import { openRuntime } from "@lattice/runtime";
import { documents } from "@lattice/yjs";

const STORE = "editor";
const PAGE = join(import.meta.dirname, "page");
const TYPES: Record<string, string> = { ".html": "text/html", ".css": "text/css", ".js": "text/javascript" };

const [dataDirectory = "data", port = "8300"] = process.argv.slice(2);

const files = new Map(readdirSync(PAGE).map((name) => [name, readFileSync(join(PAGE, name))]));
const server = createServer(({ url = "/" }, response) => {
  const name = url.split("?", 1)[0]!.slice(1) || "index.html";
  const type = TYPES[extname(name)] ?? "text/plain";
  response.writeHead(files.has(name) ? 200 : 404, { "content-type": type }).end(files.get(name));
});

try {
  await once(server.listen(Number(port), "127.0.0.1"), "listening");
  await using node = await openRuntime({
    dataDirectory,
    types: [documents],
    // Only this machine can connect. Without `listen`, others can, too.
    listen: [{ host: "127.0.0.1" }],
    browsers: { carriers: ["websocket"] },
  });
  const { store } = node.client;
  const { stores } = await store.list({});
  if (!stores.some(({ name }) => name === STORE)) await store.create({ name: STORE, type: documents.type });
  const origin = `http://localhost:${(server.address() as AddressInfo).port}`;
  for (const _person of [1, 2]) console.log(`${origin}/#${(await store.invite({ store: STORE })).token}`);
  await Promise.race([once(process, "SIGINT"), once(process, "SIGTERM")]);
} catch (error) {
  console.error(`error: ${(error as Error).message}`);
  process.exitCode = 1;
} finally {
  server.close().closeAllConnections();
}
