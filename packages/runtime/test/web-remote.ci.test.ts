import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import type { IncomingMessage, OutgoingHttpHeaders } from "node:http";
import { request } from "node:https";
import { connect } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { until } from "../../../test/harness/until.ts";
import { openRuntime, type RuntimeOptions } from "../src/index.ts";
import { loadOwnCertificate } from "../src/web-certificate.ts";
import { dataDirectory } from "./data-directories.ts";

const DAY_MS = 24 * 60 * 60_000;
const STATUS = "/api/NodeService/GetStatus";
const JSON_BODY = { method: "POST", body: "{}", headers: { "content-type": "application/json" } };

type Remote = NonNullable<NonNullable<RuntimeOptions["web"]>["remote"]>;

interface Ask {
  readonly method?: string;
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: string;
  readonly cookie?: string;
}

async function start(directory: string, remote?: Remote) {
  const pageDirectory = join(directory, "page");
  mkdirSync(pageDirectory, { recursive: true });
  writeFileSync(join(pageDirectory, "index.html"), "the page");
  const web = { port: 0, pageDirectory, isOptional: true, ...(remote && { remote }) };
  const runtime = await openRuntime({
    dataDirectory: directory,
    listen: [{ host: "127.0.0.1" }],
    serve: false,
    web,
  });
  onTestFinished(() => runtime.close());
  return runtime;
}

/** Returns a node, and a client that trusts only its certificate. */
async function open(directory = dataDirectory(), remote: Partial<Remote> = {}) {
  const runtime = await start(directory, { host: "127.0.0.1", port: 0, ...remote });
  const { node } = runtime.client;
  const { addresses, fingerprint } = await node.listDevices({});
  const origin = addresses.at(-1)!;
  const ca = readFileSync(remote.certificate?.certFile ?? join(directory, "web-tls.pem"));
  const send = async (
    path: string,
    { method, headers, body, cookie = "" }: Ask = {},
  ): Promise<IncomingMessage> => {
    const options = { method, ca, agent: false, headers: { origin, cookie, ...headers } };
    // Node would check the name in the Host header, which some tests change.
    const sent = request(origin + path, { ...options, servername: "" }).end(body);
    return ((await once(sent, "response")) as [IncomingMessage])[0].on("error", () => undefined);
  };
  const status = async (path: string, ask?: Ask) => (await send(path, ask)).resume().statusCode;
  const enter = (code: string, name = "phone", headers = {}) =>
    send("/api/session", { method: "POST", headers, body: String(new URLSearchParams({ code, name })) });
  const pair = async (name?: string): Promise<string> =>
    (await enter((await node.pairDevice({})).code, name)).headers["set-cookie"]![0]!.split(";", 1)[0]!;
  const port = Number(new URL(origin).port);
  return { runtime, node, directory, origin, port, addresses, fingerprint, send, status, enter, pair };
}

test("a new data directory is private", async () => {
  const directory = join(dataDirectory(), "new");
  await using _runtime = await openRuntime({ dataDirectory: directory, listen: [], serve: false });
  expect(statSync(directory).mode & 0o777).toBe(0o700);
});

test("plain HTTP gets no page", async () => {
  const socket = connect((await open()).port, "127.0.0.1");
  socket.write("GET / HTTP/1.1\r\nhost: 127.0.0.1\r\nconnection: close\r\n\r\n");
  expect(await text(socket).catch(() => "")).not.toContain("the page");
});

test("by default there is no listener, no certificate and no code", async () => {
  const directory = dataDirectory();
  const { node } = (await start(directory)).client;
  expect(await node.listDevices({})).toMatchObject({ addresses: [], devices: [] });
  await expect(node.pairDevice({})).rejects.toThrow("does not serve other devices");
  expect(existsSync(join(directory, "web-tls.pem"))).toBe(false);
});

describe("a visitor", () => {
  test("gets the page and nothing else, even with the secrets of the node's machine", async () => {
    const { runtime, directory, port, send, status } = await open();
    expect(await text(await send("/devices"))).toBe("the page");
    const token = readFileSync(join(directory, "lattice.token"), "utf8").trim();
    const local = (await fetch(runtime.web!.link(), { redirect: "manual" })).headers
      .get("set-cookie")!
      .split(";")[0]!;
    const cookie = `${local}; __Host-lattice-${port}=${local.split("=")[1]}`;
    for (const ask of [{}, { cookie }, { headers: { authorization: `Bearer ${token}` } }]) {
      const paths = [STATUS, "/api/openapi.json", "/api/session", "/stores/s/keys/k", "/metrics", "/healthz"];
      expect(await Promise.all(paths.map((path) => status(path, ask)))).toEqual([
        401, 401, 401, 401, 404, 404,
      ]);
      expect(await status("/lattice.daemon.v1.NodeService/GetStatus", { ...JSON_BODY, ...ask })).not.toBe(
        200,
      );
    }
    for (const query of [new URL(runtime.web!.link()).search, `?token=${token}`])
      expect((await send(`/${query}`)).headers["set-cookie"]).toBeUndefined();
  });

  test("pairs once with the code, and only from the node's page", async () => {
    const { node, origin, enter } = await open();
    const { code, link } = await node.pairDevice({});
    expect(link).toBe(`${origin}/#pair=${code}`);
    expect((await enter("wrong")).statusCode).toBe(401);
    expect((await enter(code, "phone", { origin: "https://example.org" })).statusCode).toBe(403);
    for (const name of [" ", "a\u001bb", "x".repeat(65)])
      expect((await enter(code, name)).statusCode).toBe(400);
    expect((await enter(code, "x".repeat(2000))).statusCode).toBe(413);
    expect((await enter(code)).headers["set-cookie"]![0]).toMatch(
      /^__Host-lattice-\d+=[\w-]{43}; Path=\/; Max-Age=\d+; Secure; HttpOnly; SameSite=Strict$/,
    );
    expect((await enter(code)).statusCode).toBe(401);
    expect(await node.listDevices({})).toMatchObject({ devices: [{ name: "phone" }], codeExpiresMs: 0n });
  });

  test("cannot delay the shutdown with a connection that sends nothing", async () => {
    const { runtime, port } = await open();
    const socket = connect(port, "127.0.0.1").on("error", () => undefined);
    await once(socket, "connect");
    await runtime.close();
    socket.destroy();
  });
});

describe("a paired device", () => {
  test("uses the node, but not from other sites or host names, and not on loopback", async () => {
    const { runtime, origin, port, status, pair } = await open();
    const cookie = await pair();
    expect(await status(STATUS, { cookie })).toBe(200);
    expect(await status("/metrics", { cookie })).toBe(404);
    for (const headers of [
      { origin: "https://example.org" },
      { origin: origin.replace("https", "http") },
      { "sec-fetch-site": "same-site" },
      { host: `example.org:${port}`, origin: `https://example.org:${port}` },
      { host: "127.0.0.1.example.org", origin: "https://127.0.0.1.example.org" },
    ])
      expect(await status(STATUS, { cookie, headers }), JSON.stringify(headers)).toBe(403);
    const { url } = runtime.web!;
    expect((await fetch(url + STATUS, { headers: { cookie, origin: url } })).status).toBe(401);
  });

  test("can neither give nor take access, in any protocol", async () => {
    const { status, pair } = await open();
    const ask = { ...JSON_BODY, cookie: await pair() };
    for (const service of [
      "/api/NodeService",
      "/api/lattice.daemon.v1.NodeService",
      "/lattice.daemon.v1.NodeService",
    ]) {
      expect(await status(`${service}/GetStatus`, ask)).toBe(200);
      for (const method of ["WebLink", "PairDevice", "ListDevices", "RemoveDevice"])
        expect(await status(`${service}/${method}`, ask)).toBe(403);
    }
  });

  test("cannot choose the person's phrase or add a device, but can remove a lost one", async () => {
    const { send, status, pair } = await open();
    const ask = { ...JSON_BODY, cookie: await pair() };
    for (const prefix of ["/api/", "/lattice.daemon.v1."]) {
      for (const method of [
        "NodeService/NewPhrase",
        "NodeService/CreatePerson",
        "NodeService/ReplacePhrase",
        "StoreService/AddDevice",
      ])
        expect(await status(prefix + method, ask), method).toBe(403);
      const body = JSON.stringify({ store: "nowhere", device: "laptop" });
      expect(await status(`${prefix}StoreService/RevokeDevice`, { ...ask, body })).toBe(404);
      const team = JSON.stringify({ name: "flat", phrase: "some words" });
      expect(await status(`${prefix}NodeService/CreateTeam`, { ...ask, body: team })).toBe(403);
    }
    const headers = { ...ask.headers, accept: "text/event-stream" };
    const joinWith = async (message: object) =>
      await text(await send("/api/NodeService/Join", { ...ask, headers, body: JSON.stringify(message) }));
    expect(await joinWith({ token: "damaged", phrase: "some words" })).toContain("a paired device cannot");
    expect(await joinWith({ token: "damaged" })).toContain("invite-invalid");
  });

  test("loses its streams when it is removed, and others keep theirs", async () => {
    const { node, send, status, pair } = await open();
    const phone = await pair("phone");
    const tablet = await pair("tablet");
    const watch = async (cookie: string) =>
      (await send("/api/NodeService/Events", { cookie, headers: { accept: "text/event-stream" } })).resume();
    const ended = await watch(phone);
    const kept = await watch(tablet);
    expect([ended.statusCode, ended.destroyed]).toEqual([200, false]);
    const closed = new Promise((resolve) => ended.on("close", resolve));
    await node.removeDevice({ device: "phone" });
    await closed;
    expect(await status(STATUS, { cookie: phone })).toBe(401);
    expect(kept.destroyed).toBe(false);
    expect(await status("/api/session", { method: "DELETE", cookie: tablet })).toBe(204);
    expect((await node.listDevices({})).devices).toEqual([]);
  });

  test("survives a restart, but not its removal or a new token", async () => {
    const { directory, port, fingerprint, pair, runtime } = await open();
    const phone = await pair("phone");
    const tablet = await pair("tablet");
    expect(readFileSync(join(directory, "web-devices.json"), "utf8")).not.toContain(phone.split("=")[1]);
    await runtime.close();
    const off = await start(directory);
    await off.client.node.removeDevice({ device: "tablet" });
    await off.close();
    const second = await open(directory, { port });
    expect(second.fingerprint).toBe(fingerprint);
    expect(await second.status(STATUS, { cookie: phone })).toBe(200);
    expect(await second.status(STATUS, { cookie: tablet })).toBe(401);
    await second.runtime.close();
    rmSync(join(directory, "lattice.token"));
    expect(await (await open(directory, { port })).status(STATUS, { cookie: phone })).toBe(401);
  });
});

describe("the certificate", () => {
  test("is private, meets Apple's limits, and is renewed while the node runs", async () => {
    vi.useFakeTimers({ toFake: ["Date", "setInterval", "clearInterval"] });
    onTestFinished(() => void vi.useRealTimers());
    const { directory, node, fingerprint } = await open();
    const path = join(directory, "web-tls.pem");
    const certificate = new X509Certificate(readFileSync(path));
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(certificate).toMatchObject({
      fingerprint256: fingerprint,
      keyUsage: ["1.3.6.1.5.5.7.3.1"],
      ca: false,
    });
    expect(Date.parse(certificate.validTo) - Date.parse(certificate.validFrom)).toBeLessThan(825 * DAY_MS);
    vi.setSystemTime(Date.parse(certificate.validTo) - DAY_MS);
    vi.advanceTimersByTime(60 * 60_000);
    await until(async () => expect((await node.listDevices({})).fingerprint).not.toBe(fingerprint));
  });

  test("can be the owner's, whose names then count as the node's", async () => {
    const directory = dataDirectory();
    mkdirSync(directory, { recursive: true });
    const certFile = join(directory, "own.pem");
    const otherFile = join(directory, "other.pem");
    await loadOwnCertificate(certFile, ["node.test", "127.0.0.1"]);
    await loadOwnCertificate(otherFile, ["127.0.0.1"]);
    const withKey = (keyFile: string) => open(directory, { certificate: { certFile, keyFile } });
    await expect(withKey(otherFile)).rejects.toThrow("are not a certificate and its private key");
    await expect(withKey(join(directory, "missing"))).rejects.toThrow("ENOENT");
    const { addresses, port, status } = await withKey(certFile);
    expect(addresses[0]).toBe(`https://node.test:${port}`);
    expect(await status("/", { headers: { host: `node.test:${port}`, origin: addresses[0]! } })).toBe(200);
  });
});

test("the node does not start with a port in use, a damaged list or a key that others can read", async () => {
  const { runtime, directory, port } = await open();
  await expect(open(dataDirectory(), { port })).rejects.toThrow(`port ${port} of 127.0.0.1 is in use`);
  await runtime.close();
  chmodSync(join(directory, "web-tls.pem"), 0o644);
  await expect(open(directory)).rejects.toThrow("can be read by others");
  writeFileSync(join(directory, "web-devices.json"), '{"devices":[{}]}');
  await expect(open(directory)).rejects.toThrow("pair the devices again");
});
