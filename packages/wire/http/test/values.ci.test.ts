import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { toHex } from "@lattice/model";
import { describe, expect, test } from "vitest";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import type { Answer, Ask } from "./served.ts";
import { BEARER, Notes } from "./notes.ts";

describe("a value", () => {
  test("comes back exactly as it was sent, until it is deleted", async () => {
    const notes = await Notes.open();
    const body = Uint8Array.from({ length: 70_000 }, (_, at) => at % 256);
    const put = await notes.ask("photo", { method: "PUT", body });
    expect({ status: put.status, text: put.text }).toEqual({ status: 204, text: "" });
    const got = await notes.ask("photo");
    expect(got.status).toBe(200);
    expect(got.bytes.equals(body)).toBe(true);
    expect(got.headers.etag).toBe(put.headers.etag);
    const head = await notes.ask("photo", { method: "HEAD" });
    expect([head.status, head.headers["content-length"], head.text]).toEqual([200, "70000", ""]);
    expect((await notes.ask("photo", { method: "DELETE" })).status).toBe(204);
    expect(await notes.ask("photo")).toMatchObject({ status: 404, json: { code: "not-found" } });
  });

  test("that is missing differs from a missing store, for programs too", async () => {
    const notes = await Notes.open();
    const missing = { code: "not-found", details: { missing: "key" } };
    expect(await notes.ask("photo")).toMatchObject({ status: 404, json: missing });
    const { json } = await notes.served.ask("/stores/nots/keys/photo", { headers: BEARER });
    expect(json).toMatchObject({ code: "not-found" });
    expect(json).not.toHaveProperty("details");
  });

  test("needs a complete path: its store, keys, and a key", async () => {
    const { served, ...notes } = await Notes.open();
    const put = await served.ask("/stores/notes/photo", { method: "PUT", headers: BEARER, body: "v" });
    expect([put.status, put.json]).toMatchObject([
      405,
      { detail: "PUT is not allowed here: the path of a value is /stores/STORE/keys/KEY" },
    ]);
    const { status, json } = await served.ask("/stores/notes/keys/100%", { headers: BEARER });
    expect([status, json]).toMatchObject([
      400,
      { detail: expect.stringContaining('write "%" itself as %25') },
    ]);
    const unnamed = await served.ask("/stores//keys/photo", { headers: BEARER });
    expect([unnamed.status, unnamed.json]).toMatchObject([
      400,
      { detail: "no store given: the path of a value is /stores/STORE/keys/KEY" },
    ]);
    expect(notes.heads.size).toBe(0);
  });

  test("can be empty", async () => {
    const notes = await Notes.open();
    await notes.ask("empty", { method: "PUT" });
    expect(await notes.ask("empty")).toMatchObject({ status: 200, text: "" });
  });

  test.each([
    ["a/b//c.txt", "a/b//c.txt"],
    ["a%2Fb%3F%23%25", "a/b?#%"],
    ["%00%ff%0a", "\0\xff\n"],
    ["k%C3%B6ln", "k\xc3\xb6ln"],
    ["a+b", "a+b"],
  ])("can have the key %s", async (path, key) => {
    const notes = await Notes.open();
    await notes.ask(path, { method: "PUT", body: "v" });
    expect([...notes.heads.keys()]).toEqual([key]);
    expect((await notes.ask(path)).text).toBe("v");
  });

  test("can be in a store whose name has a slash", async () => {
    const { served } = await Notes.open();
    const ask = { method: "PUT", headers: BEARER, body: "v" };
    expect((await served.ask("/stores/k%C3%B6ln%2F1/keys/a", ask)).status).toBe(204);
  });

  test("says whether its key has a conflict", async () => {
    const notes = await Notes.open();
    const one = notes.write("k", Buffer.from("1"));
    const two = notes.write("k", Buffer.from("2"));
    notes.heads.set("k", [one]);
    expect((await notes.ask("k")).headers["lattice-conflict"]).toBeUndefined();
    notes.heads.set("k", [two, one]);
    const { headers, text } = await notes.ask("k");
    expect([text, headers["lattice-conflict"], headers.etag]).toEqual(["2", "true", `"${toHex(two.hash)}"`]);
    const both = { "if-match": `"${toHex(two.hash)}", "${toHex(one.hash)}"` };
    const put = (condition: Record<string, string>): Promise<Answer> =>
      notes.ask("k", { method: "PUT", body: "3", headers: condition });
    expect((await put({ "if-match": headers.etag! })).status).toBe(412);
    expect((await put(both)).status).toBe(204);
  });
});

describe("a condition", () => {
  test("avoids reading a known value again", async () => {
    const notes = await Notes.open();
    const { headers } = await notes.ask("k", { method: "PUT", body: "v" });
    const again = await notes.ask("k", { headers: { "if-none-match": headers.etag } });
    expect([again.status, again.text, again.headers.etag]).toEqual([304, "", headers.etag]);
    await notes.ask("k", { method: "PUT", body: "w" });
    expect((await notes.ask("k", { headers: { "if-none-match": headers.etag } })).text).toBe("w");
  });

  test("protects a value that somebody else has changed", async () => {
    const notes = await Notes.open();
    const old = (await notes.ask("k", { method: "PUT", body: "1" })).headers.etag;
    const put = await notes.ask("k", { method: "PUT", body: "2", headers: { "if-match": old } });
    expect(put.status).toBe(204);
    for (const method of ["PUT", "DELETE"]) {
      const { status, json } = await notes.ask("k", { method, headers: { "if-match": old } });
      expect({ status, json }).toMatchObject({
        status: 412,
        json: { status: 412, code: "conflict", details: { heads: put.headers.etag!.slice(1, -1) } },
      });
    }
    expect((await notes.ask("k")).text).toBe("2");
  });

  test("can require that the key exists, or that it does not", async () => {
    const notes = await Notes.open();
    const statusOf = async (headers: Record<string, string>): Promise<number> =>
      (await notes.ask("k", { method: "PUT", body: "v", headers })).status;
    expect(await statusOf({ "if-match": "*" })).toBe(412);
    expect(await statusOf({ "if-none-match": "*" })).toBe(204);
    expect(await statusOf({ "if-none-match": "*" })).toBe(412);
    expect(await statusOf({ "if-match": "*" })).toBe(204);
  });
});

describe("an invalid request", () => {
  test.each<[string, Ask, number]>([
    ["/stores/notes/keys/%zz", { method: "PUT" }, 400],
    ["/stores/notes/keys/what?", { method: "PUT" }, 400],
    ["/stores/notes/keys/k?x=1", {}, 400],
    ["/stores/notes/keys/k?key=2e", { method: "PUT" }, 400],
    ["/stores/notes/keys/?key=2", { method: "PUT" }, 400],
    ["/stores/notes/keys/k?version=", {}, 400],
    ["/stores/notes/keys/k?version=ab", { method: "DELETE" }, 400],
    ["/stores/%ff/keys/k", {}, 400],
    ["/stores/nowhere/keys/k", { method: "PUT" }, 404],
    ["/stores/log/keys/k", {}, 412],
    ["/stores/notes/keys/k", { method: "POST" }, 405],
    ["/stores/notes/keys/k", { method: "PUT", headers: { "content-encoding": "gzip" } }, 415],
    ["/stores/notes/keys/k", { method: "PUT", headers: { "content-range": "bytes 0-1/2" } }, 400],
    ["/stores/notes/keys/k", { headers: { "lattice-timeout-ms": "soon" } }, 400],
  ])("%s %j gets status %i", async (path, ask, expected) => {
    const { served, heads } = await Notes.open();
    const { status, json } = await served.ask(path, { ...ask, headers: { ...BEARER, ...ask.headers } });
    expect({ status, told: json["status"] }).toEqual({ status: expected, told: expected });
    expect(heads.size).toBe(0);
  });

  test("with a body that is longer than a file gets status 413", async () => {
    const notes = await Notes.open();
    const headers = { "content-length": String(2 ** 30 + 1) };
    expect((await notes.ask("k", { method: "PUT", headers })).json).toMatchObject({ status: 413 });
  });

  test("without the token, or from another page, neither reads nor writes", async () => {
    const { served, heads } = await Notes.open();
    for (const method of ["GET", "PUT", "DELETE"]) {
      const path = "/stores/notes/keys/k";
      expect((await served.ask(path, { method })).status).toBe(401);
      const headers = { ...BEARER, origin: "http://localhost:3000" };
      expect((await served.ask(path, { method, headers })).status).toBe(403);
    }
    expect(heads.size).toBe(0);
  });
});

describe("a browser", () => {
  test.each([
    [{ accept: "text/html,*/*;q=0.8", "sec-fetch-dest": "document" }, "page"],
    [{ accept: "text/html,*/*;q=0.8" }, "page"],
    [{ accept: "*/*", "sec-fetch-dest": "image" }, "<script>"],
    [{ accept: "text/html", "sec-fetch-dest": "iframe" }, "<script>"],
    [{ accept: "*/*" }, "<script>"],
    [{}, "<script>"],
  ])("gets the page if it navigates: %j gives %s", async (headers, expected) => {
    const directory = temporaryDirectory();
    writeFileSync(join(directory, "index.html"), "page");
    const notes = await Notes.open(directory);
    await notes.ask("a.html", { method: "PUT", body: "<script>" });
    const answer = await notes.ask("a.html", { headers });
    expect(answer.text).toBe(expected);
    expect(answer.headers.vary).toContain("accept, sec-fetch-dest");
    // Without a key, a program must not mistake the page for a value.
    expect((await notes.ask("", { headers })).status).toBe(expected === "page" ? 200 : 404);
  });

  test.each([
    ["a.html", "<!doctype html><script>alert(1)</script>", "text/plain; charset=utf-8"],
    ["a.svg", '<svg xmlns="http://www.w3.org/2000/svg" onload="alert(1)"/>', "text/plain; charset=utf-8"],
    ["a.js", "alert(1)", "text/plain; charset=utf-8"],
    ["a.html", "\xff<script>", "application/octet-stream"],
    ["a.json", "{}", "application/json"],
    ["photo", "\x89PNG\r\n\x1a\n\0", "image/png"],
    ["photo.html", "\xff\xd8\xff\xe0", "image/jpeg"],
    ["a.ZIP", "PK\x03\x04\xff", "application/zip"],
  ])("never runs a value: %s with %j is %s", async (key, value, type) => {
    const notes = await Notes.open();
    await notes.ask(key, { method: "PUT", body: Buffer.from(value, "latin1") });
    expect((await notes.ask(key)).headers).toMatchObject({
      "content-type": type,
      "x-content-type-options": "nosniff",
      "content-security-policy": expect.stringMatching(/default-src 'none'.*; sandbox$/),
    });
  });
});

test("the path of a store ends at the first /keys/", async () => {
  const notes = await Notes.open();
  await notes.served.ask("/stores/k%C3%B6ln/1/keys/a/keys/b", { method: "PUT", body: "v", headers: BEARER });
  expect([...notes.heads.keys()]).toHaveLength(1);
  const { status } = await notes.served.ask("/stores/k%C3%B6ln%2F1/keys/a%2Fkeys%2Fb", { headers: BEARER });
  expect(status).toBe(200);
});
