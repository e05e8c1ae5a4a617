import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { DEVICES_MAX } from "../src/limits.ts";
import { NODE_STATUS, serve, TOKEN, type Served } from "./served.ts";

const BEARER = { authorization: `Bearer ${TOKEN}` };
const node = { node: { getStatus: async () => ({ name: "ada" }) } };

/** Paths that need authentication. */
const CLOSED_PATHS = [NODE_STATUS, "/api/openapi.json", "/api/session", "/metrics", "/api/no.Service/Method"];

async function statusOf(served: Served, path: string, headers: Record<string, string>): Promise<number> {
  const { status, json } = await served.ask(path, { headers });
  if (status >= 400) expect(json).toMatchObject({ status, detail: expect.stringMatching(/^[^\n]+$/) });
  return status;
}

describe("the token", () => {
  test.each(CLOSED_PATHS)("is required for %s", async (path) => {
    const served = await serve(node);
    expect(await statusOf(served, path, {})).toBe(401);
    expect(await statusOf(served, path, BEARER)).not.toBe(401);
  });

  test.each([
    ["wrong", `Bearer ${"y".repeat(43)}`],
    ["incomplete", `Bearer ${TOKEN.slice(1)}`],
    ["too long", `Bearer ${TOKEN}x`],
    ["missing", "Bearer"],
    ["in another scheme", `Basic ${btoa(`:${TOKEN}`)}`],
  ])("is rejected if it is %s", async (_, authorization) => {
    const served = await serve(node);
    const { status, headers, json } = await served.ask(NODE_STATUS, { headers: { authorization } });
    expect({ status, code: json["code"] }).toEqual({ status: 401, code: "unauthenticated" });
    expect(headers["www-authenticate"]).toBe('Bearer realm="lattice"');
  });

  test("is rejected if it is wrong, even with a valid cookie", async () => {
    const served = await serve(node);
    const cookie = await served.cookie();
    const headers = { cookie, origin: served.origin, authorization: "Bearer no" };
    expect(await statusOf(served, NODE_STATUS, headers)).toBe(401);
  });

  test("is not required for the page's files and the health check", async () => {
    const served = await serve(node);
    expect((await served.ask("/healthz")).text).toBe("ok\n");
    expect((await served.ask("/")).status).toBe(404);
  });
});

describe("the Host header", () => {
  test.each(["127.0.0.1", "localhost", "LOCALHOST", "[::1]"])("can be %s", async (name) => {
    const served = await serve(node);
    const host = `${name}:${served.server.port}`;
    expect(await statusOf(served, NODE_STATUS, { ...BEARER, host })).toBe(200);
  });

  test.each(["evil.example", "127.0.0.1.evil.example", "localhost.", "0.0.0.0", "127.0.0.2", "[::]", ""])(
    "cannot be %j",
    async (name) => {
      const served = await serve(node);
      for (const path of ["/", "/healthz", NODE_STATUS]) {
        expect(await statusOf(served, path, { ...BEARER, host: `${name}:${served.server.port}` })).toBe(403);
      }
    },
  );

  test.each(["localhost", "localhost:1", "127.0.0.1:80"])("cannot have another port: %j", async (host) => {
    const served = await serve(node);
    expect(await statusOf(served, NODE_STATUS, { ...BEARER, host })).toBe(403);
  });
});

test("property: any other Host header is rejected", async () => {
  const served = await serve(node);
  const own = new Set(["localhost", "127.0.0.1", "[::1]"].map((name) => `${name}:${served.server.port}`));
  const near = fc
    .constantFrom(...own)
    .chain((host) =>
      fc
        .tuple(fc.nat(host.length), fc.constantFrom(".", "@", ":", "x", "%00", "[", "0", "#"))
        .map(([at, piece]) => host.slice(0, at) + piece + host.slice(at)),
    );
  const any = fc.string({ minLength: 1 }).filter((text) => /^[\x21-\x7e]+$/.test(text));
  await fc.assert(
    fc.asyncProperty(fc.oneof(near, any), async (host) => {
      fc.pre(!own.has(host.toLowerCase()));
      const { status } = await served.ask("/healthz", { headers: { host } });
      expect([400, 403]).toContain(status);
    }),
  );
});

describe("another website", () => {
  const foreign = (served: Served): Record<string, string>[] => [
    { origin: "http://evil.example" },
    { origin: "null" },
    { origin: `https://localhost:${served.server.port}` },
    { origin: `http://127.0.0.1:${served.server.port}` },
    { origin: "http://localhost:3000" },
    { "sec-fetch-site": "cross-site", "sec-fetch-mode": "no-cors", "sec-fetch-dest": "script" },
    { "sec-fetch-site": "same-site", "sec-fetch-mode": "cors", "sec-fetch-dest": "empty" },
    { "sec-fetch-site": "cross-site", "sec-fetch-mode": "navigate", "sec-fetch-dest": "iframe" },
  ];

  test("cannot send requests, even with valid credentials", async () => {
    const served = await serve(node);
    const cookie = await served.cookie();
    for (const headers of foreign(served)) {
      for (const path of ["/", NODE_STATUS, "/healthz"]) {
        expect(await statusOf(served, path, { ...headers, ...BEARER, cookie }), JSON.stringify(headers)).toBe(
          403,
        );
      }
    }
  });

  test("can link to the page, but cannot use the API that way", async () => {
    const served = await serve(node);
    const cookie = await served.cookie();
    const link = {
      "sec-fetch-site": "cross-site",
      "sec-fetch-mode": "navigate",
      "sec-fetch-dest": "document",
    };
    expect((await served.ask("/", { headers: link })).status).toBe(404);
    expect(await statusOf(served, NODE_STATUS, { ...link, cookie })).toBe(403);
  });

  test("gets no permission to read answers", async () => {
    const served = await serve(node);
    const asked = { ...BEARER, origin: "http://evil.example", "access-control-request-method": "POST" };
    const { status, headers } = await served.ask(NODE_STATUS, { method: "OPTIONS", headers: asked });
    expect(status).toBe(403);
    expect(Object.keys(headers).filter((name) => name.startsWith("access-control"))).toEqual([]);
  });
});

describe("the cookie", () => {
  test("is set by the first visit of the link, which then redirects to the page", async () => {
    const served = await serve(node);
    const link = new URL(served.server.link());
    const { status, headers, text } = await served.ask(link.pathname + link.search);
    expect({ status, location: headers.location, text }).toEqual({ status: 303, location: "/", text: "" });
    expect(headers["set-cookie"]).toEqual([
      expect.stringMatching(/^lattice-\d+=[\w-]{43}; Path=\/; Max-Age=\d+; HttpOnly; SameSite=Strict$/),
    ]);
    expect(headers["cache-control"]).toBe("no-store");
    expect(headers["set-cookie"]![0]).not.toContain(TOKEN);
    expect(link.href).not.toContain(TOKEN);
  });

  test("is not set by a used or invalid link", async () => {
    const served = await serve(node);
    const link = new URL(served.server.link());
    await served.ask(link.pathname + link.search);
    for (const query of [link.search, "?token=", "?token=no"]) {
      const { status, headers } = await served.ask(`/${query}`);
      expect({ status, cookie: headers["set-cookie"] }).toEqual({ status: 401, cookie: undefined });
    }
  });

  test("is missing after an invalid link, and a browser gets the form to sign in", async () => {
    const served = await serve(node);
    const headers = { accept: "text/html,application/xhtml+xml,*/*;q=0.8" };
    const { status, headers: told } = await served.ask("/?token=used", { headers });
    expect([status, told.location, told["set-cookie"]]).toEqual([303, "/#used-link", undefined]);
    expect((await served.ask(NODE_STATUS, { headers })).json).toMatchObject({ status: 401 });
  });

  test("stays the same if its browser opens a new link, so that signing out ends it", async () => {
    const served = await serve(node);
    const cookie = await served.cookie();
    const { headers } = await served.ask(`/?token=${TOKEN}`, { headers: { cookie } });
    expect(headers["set-cookie"]![0]).toContain(`${cookie};`);
  });

  test("is given to any number of browsers, in place of the oldest", async () => {
    const served = await serve(node);
    const cookies: string[] = [];
    while (cookies.length <= DEVICES_MAX) cookies.push(await served.cookie());
    const statusWith = (at: number) =>
      statusOf(served, NODE_STATUS, { cookie: cookies.at(at)!, origin: served.origin });
    expect([await statusWith(0), await statusWith(1), await statusWith(-1)]).toEqual([401, 200, 200]);
  });

  test("is enough for another visit of the same link", async () => {
    const served = await serve(node);
    const link = new URL(served.server.link());
    const first = await served.ask(link.pathname + link.search);
    const cookie = first.headers["set-cookie"]![0]!.split(";", 1)[0]!;
    expect((await served.ask(link.pathname + link.search, { headers: { cookie } })).status).toBe(303);
  });

  test("is also set by the token itself, any number of times", async () => {
    const served = await serve(node);
    for (let visit = 0; visit < 2; visit++) {
      expect((await served.ask(`/?token=${TOKEN}`)).headers["set-cookie"]).toHaveLength(1);
    }
  });

  test.each([
    [{ "sec-fetch-site": "same-origin" }, 200],
    [{ "sec-fetch-site": "none" }, 200],
    [{ origin: "own" }, 200],
    [{ referer: "own" }, 200],
    [{}, 403],
    [{ referer: "http://localhost:3000/page" }, 403],
    [{ referer: "nonsense" }, 403],
  ])("is checked against the origin: %j gives %i", async (given, expected) => {
    const served = await serve(node);
    const cookie = await served.cookie();
    const own = Object.entries(given).map(([name, value]) => [name, value === "own" ? served.origin : value]);
    const headers = {
      cookie: `other=1; ${cookie}; more=2`,
      ...(Object.fromEntries(own) as Record<string, string>),
    };
    expect(await statusOf(served, NODE_STATUS, headers)).toBe(expected);
  });

  test("is rejected if it is from another node or has another name", async () => {
    const served = await serve(node);
    const other = await serve(node, { token: "y".repeat(43) });
    const value = (await other.cookie()).split("=")[1]!;
    const headers = { "sec-fetch-site": "same-origin" };
    const cookie = `lattice-${served.server.port}=${value}`;
    expect(await statusOf(served, NODE_STATUS, { ...headers, cookie })).toBe(401);
    expect(await statusOf(served, NODE_STATUS, { ...headers, cookie: await other.cookie() })).toBe(401);
  });

  test("can be requested with the token, and deleted", async () => {
    const served = await serve(node);
    const made = await served.ask("/api/session", { method: "POST", headers: BEARER });
    expect(made.status).toBe(204);
    const cookie = made.headers["set-cookie"]![0]!.split(";", 1)[0]!;
    const headers = { cookie, origin: served.origin };
    expect((await served.ask("/api/session", { headers })).json).toEqual({});
    const left = await served.ask("/api/session", { method: "DELETE", headers });
    expect(left.headers["set-cookie"]).toEqual([expect.stringContaining("=; Path=/; Max-Age=0")]);
    expect((await served.ask("/api/session", { method: "PUT", headers: BEARER })).headers.allow).toBe(
      "GET, POST, DELETE",
    );
  });
});

test("the form to sign in learns the command for a link, except through a proxy", async () => {
  const linkCommand = "lattice node link --data '/srv/Zoë’s data'";
  const served = await serve(node, { linkCommand });
  const commandFor = async (headers: Record<string, string>) =>
    (await served.ask("/api/session", { headers })).headers["lattice-link-command"];
  expect(await commandFor({})).toBe(encodeURIComponent(linkCommand));
  expect(await commandFor({ "x-forwarded-for": "192.0.2.1" })).toBeUndefined();
});

test("every answer has headers that restrict the browser", async () => {
  const served = await serve(node);
  for (const path of ["/", NODE_STATUS, "/healthz", "/api/x"]) {
    const { headers } = await served.ask(path);
    expect(headers).toMatchObject({
      "content-security-policy": expect.stringContaining("default-src 'none'"),
      "x-content-type-options": "nosniff",
      "x-frame-options": "DENY",
      "referrer-policy": "same-origin",
      "cross-origin-resource-policy": "same-origin",
    });
  }
});

test.skipIf(!(await hasIpv6()))("the node also answers on ::1", async () => {
  const served = await serve(node);
  expect((await served.ask("/healthz", { host: "::1" })).text).toBe("ok\n");
});

async function hasIpv6(): Promise<boolean> {
  const { networkInterfaces } = await import("node:os");
  return Object.values(networkInterfaces())
    .flat()
    .some((address) => address?.address === "::1");
}
