/** The requests that browsers send for a link with the attribute `download`. */
import { kvstore } from "@lattice/kvstore";
import { utf8 } from "@lattice/model";
import { expect, test } from "vitest";
import { serve } from "./served.ts";

const VERSION = `/stores/notes/keys/a.bin?version=${"ab".repeat(32)}`;
const FIREFOX = {
  "sec-fetch-dest": "document",
  "sec-fetch-mode": "navigate",
  "sec-fetch-site": "same-origin",
};

test.each([
  ["Firefox", VERSION, FIREFOX, 200],
  ["WebKit", VERSION, {}, 200],
  ["WebKit with the key in hex", VERSION.replace("a.bin?", "?key=2e2e&"), {}, 200],
  ["WebKit with a part of the hash", VERSION.slice(0, -2), {}, 403],
  ["a page on another port", VERSION, { referer: "http://localhost:1/" }, 403],
  ["a link on another site", VERSION, { ...FIREFOX, "sec-fetch-site": "cross-site" }, 403],
  ["another path", `/metrics?${VERSION}`, {}, 403],
])("a download with the cookie, from %s", async (_who, path, headers, status) => {
  const { O: Reply } = kvstore.methods.get("getVersion")!.info;
  const served = await serve(
    {
      store: { resolve: async () => ({ name: "notes", type: kvstore.type }) },
      dynamic: { call: async () => ({ message: Reply.toBinary(Reply.create({ value: utf8("content") })) }) },
    },
    { types: [kvstore] },
  );
  const link = new URL(served.server.link());
  const [cookie] = (await served.ask(link.pathname + link.search)).headers["set-cookie"]![0]!.split(";");
  const answer = await served.ask(path, {
    headers: { ...headers, cookie: cookie!, accept: "text/html,*/*;q=0.8" },
  });
  expect([answer.status, answer.text === "content"]).toEqual([status, status === 200]);
});
