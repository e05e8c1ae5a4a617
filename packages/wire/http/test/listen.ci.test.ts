import { createServer, type Server } from "node:http";
import { reasonOf, say } from "@lattice/model";
import { expect, test } from "vitest";
import { listenOnLoopback } from "../src/listen.ts";

function failingServer(code: string): Server {
  const server = createServer();
  const error = Object.assign(new Error(code), { code });
  server.listen = () => {
    queueMicrotask(() => server.emit("error", error));
    return server;
  };
  return server;
}

test.each([
  ["EADDRINUSE", "port 80 is in use by another program: use --web"],
  ["EACCES", "no permission to serve on port 80: use --web"],
  ["EMFILE", "cannot serve on port 80: error EMFILE; use --web"],
])("after %s, the error advises another port", async (code, text) => {
  const error: unknown = await listenOnLoopback(80, () => failingServer(code)).catch(
    (cause: unknown) => cause,
  );
  expect(say(reasonOf(error), { "other-web-port": "use --web" })).toBe(text);
});
