/** The endpoint of the starter, with a real keeper's directory. */
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { openKeeper } from "@lattice/runtime/keeper";
import { expect, it, onTestFinished } from "vitest";
import { temporaryDirectory } from "../../../test/harness/temporary-directory.ts";
import { signUp } from "../template/server/sign-up.ts";
import { visitorOf } from "../template/server/visitor.ts";

it.each([
  ["192.0.2.1:4711", "192.0.2.1"],
  ["::ffff:192.0.2.1", "192.0.2.1"],
  ["[::FFFF:c000:201]:4711", "192.0.2.1"],
  ["2001:db8:7:ff00::1", "2001:db8:7::/48"],
  ["2001:0DB8:0007::192.0.2.1", "2001:db8:7::/48"],
  ["[2001:db8::1]", "2001:db8:0::/48"],
  ["[2001:db8::1]:4711", "2001:db8:0::/48"],
  ["2001:db8::1:54711", "2001:db8:0::/48"],
  ["2001:db8:7:1:2:3:4:5:4711", "2001:db8:7::/48"],
  ["3fff::1:2:3:4:5", "3fff:0:0::/48"],
  ["64:ff9b::192.0.2.1", "64:ff9b::c000:201"],
  ["_hidden:4711", "unknown"],
  ["", "unknown"],
  [undefined, "127.0.0.1"],
])("a request for %j counts for %s", (header, visitor) => {
  const request = { headers: { "x-forwarded-for": header }, socket: { remoteAddress: "127.0.0.1" } };
  expect(visitorOf(request as unknown as IncomingMessage)).toBe(visitor);
});

it("gives tokens up to a limit for each visitor and for all, and the keeper's address to anybody", async () => {
  const keeperDirectory = temporaryDirectory();
  await using _keeper = await openKeeper({
    dataDirectory: keeperDirectory,
    listen: [{ host: "127.0.0.1", port: 0 }],
    browsers: false,
  });
  const answer = signUp({ keeperDirectory, perVisitor: 2, inAll: 5 });
  const server = createServer((request, response) =>
    answer(request, response, () => response.writeHead(404).end()),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const api = `http://127.0.0.1:${(server.address() as AddressInfo).port}/api`;
  const statusFor = async (from: string, headers = {}) =>
    (await fetch(`${api}/token`, { method: "POST", headers: { "x-forwarded-for": from, ...headers } }))
      .status;

  expect(await statusFor("192.0.2.1", { "sec-fetch-site": "cross-site" })).toBe(403);
  const visitors = [
    "192.0.2.1",
    "forged, 192.0.2.1",
    "other, 192.0.2.1:4711",
    "2001:db8::1",
    "2001:db8:0:0:7::2",
    "2001:db8:0:ff01::3",
    "2001:db8:1::1",
    "192.0.2.9",
  ];
  const statuses = [];
  for (const from of visitors) statuses.push(await statusFor(from));
  expect(statuses).toEqual([200, 200, 429, 200, 200, 429, 200, 429]);
  expect(await (await fetch(`${api}/keeper`)).text()).toMatch(/^latticekeeper1/);
  expect((await fetch(`${api}/token`)).status).toBe(404);
});
