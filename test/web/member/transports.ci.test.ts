/** The transport of a page in Chromium, against the listeners of a node. */
import { createHash, randomBytes } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { connect, type AddressInfo } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { createServer as createTlsServer } from "node:tls";
import { gzipSync } from "node:zlib";
import { build, type Metafile } from "esbuild";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { systemClock, type Clock } from "../../../packages/model/src/index.ts";
import { webRtcCertificate } from "../../../packages/net/src/browsers/certificates.ts";
import {
  BROWSER_CARRIERS,
  openLibp2pTransport,
  parseAnnounced,
  parseBrowserEndpoint,
  type BrowserCarrier,
  type BrowserListening,
  type Transport,
} from "../../../packages/net/src/index.ts";
import { CERTIFICATE_PERIOD_MS } from "../../../packages/net/src/limits.ts";
import { SEED } from "../../harness/effort.ts";
import { until } from "../../harness/until.ts";
import { Browser, describeInBrowser } from "../browser.ts";
import { ECHO, echo, exchange } from "../echo.ts";
import type { Member } from "./transport-page.program.ts";

declare const member: Member;

const HTML = '<!doctype html><script type="module" src="/page.js"></script>';
const files = new Map<string, string>();
let metafile: Metafile;

async function bundlePage(): Promise<void> {
  const built = await build({
    entryPoints: { page: join(import.meta.dirname, "transport-page.program.ts") },
    absWorkingDir: "/",
    outdir: "/",
    bundle: true,
    splitting: true,
    minify: true,
    write: false,
    metafile: true,
    format: "esm",
    target: "es2023",
    conditions: ["@lattice/source"],
  });
  for (const { path, text } of built.outputFiles) files.set(path, text);
  metafile = built.metafile;
}

function contentOf(path: string): { body: string; contentType: string } {
  const body = files.get(path);
  return body === undefined
    ? { body: HTML, contentType: "text/html" }
    : { body, contentType: "text/javascript" };
}

async function openNode(browsers: BrowserListening): Promise<Transport> {
  const onWarning = (warning: unknown): never => expect.fail(JSON.stringify(warning));
  const node = await openLibp2pTransport({
    seed: randomBytes(32),
    listen: [{ host: "127.0.0.1" }],
    browsers: { ...browsers, onWarning },
  });
  onTestFinished(() => node.close());
  node.handle(ECHO, echo);
  return node;
}

function contactOf(node: Transport): { peer: number[]; addresses: readonly string[] } {
  return { peer: [...node.self], addresses: node.addresses() };
}

function portOf(node: Transport, carrier: BrowserCarrier): number {
  return node
    .addresses()
    .map(parseBrowserEndpoint)
    .find((each) => each?.carrier === carrier)!.port;
}

/** The gateways among the children of this process. */
function gatewayPids(carrier: BrowserCarrier): number[] {
  const children = readFileSync(`/proc/self/task/${process.pid}/children`, "utf8").split(" ").filter(Boolean);
  return children
    .filter((pid) => readFileSync(`/proc/${pid}/cmdline`, "utf8").endsWith(`\0${carrier}\0`))
    .map(Number);
}

async function sendGarbage(node: Transport, carrier: BrowserCarrier): Promise<void> {
  const port = portOf(node, carrier);
  const garbage = (outputLength: number): Buffer =>
    createHash("shake256", { outputLength }).update(`${SEED} ${outputLength}`).digest();
  if (carrier === "websocket") {
    const upgrade = `GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: ${randomBytes(16).toString("base64")}\r\n\r\n`;
    for (const start of ["", upgrade, upgrade + "\x82\xfe\x01\x00"]) {
      const socket = connect(port, "127.0.0.1").on("error", () => undefined);
      socket.resume().end(Buffer.concat([Buffer.from(start, "latin1"), garbage(5_000)]));
      await new Promise((resolve) => socket.on("close", resolve));
    }
    return;
  }
  const socket = createSocket("udp4");
  // Nothing, the first packet of QUIC, a request of STUN, and a record of DTLS.
  for (const start of ["", "c30000000108", "000100502112a442", "16fefd"])
    for (const length of [0, 1, 92, 1_250]) {
      const packet = Buffer.concat([Buffer.from(start, "hex"), garbage(length)]);
      await new Promise((resolve) => socket.send(packet, port, "127.0.0.1", resolve));
    }
  socket.close();
}

describeInBrowser("the transport of a page", () => {
  const browser = new Browser({ isLean: false });
  const server = createServer((request, response) => {
    const { body, contentType } = contentOf(request.url!);
    response.writeHead(200, { "content-type": contentType }).end(body);
  });
  const trustingBrowser = new Browser({ isLean: false, ignoreHTTPSErrors: true });
  let page: Page;
  const errors: string[] = [];

  beforeAll(async () => {
    await Promise.all([bundlePage(), once(server.listen(0, "127.0.0.1"), "listening")]);
    ({ page } = await browser.open());
    page.on("pageerror", ({ message }) => errors.push(message));
    await page.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
  });
  afterAll(() => server.close().closeAllConnections());

  const start = (carriers?: BrowserCarrier[]): Promise<number[]> =>
    page.evaluate((each) => member.start(each), carriers);
  /** Returns the carrier that the page has used. */
  const dial = async (
    contact: ReturnType<typeof contactOf>,
    bytes = 100,
  ): Promise<BrowserCarrier | undefined> =>
    parseBrowserEndpoint(
      await page.evaluate(([to, count]) => member.exchange(to, count), [contact, bytes] as const),
    )?.carrier;

  test("loads at most 85 kB gzipped before it needs WebTransport or WebRTC", () => {
    const needed = new Set(["page.js"]);
    for (const file of needed)
      for (const { path, kind } of metafile.outputs[file]!.imports)
        if (kind === "import-statement") needed.add(path);
    const texts = [...needed].map((path) => files.get(`/${path}`)!);
    expect(texts.join("")).not.toMatch(/new RTCPeerConnection|serverCertificateHashes/);
    expect(texts.reduce((sum, text) => sum + gzipSync(text).length, 0)).toBeLessThan(85_000);
  });

  test.each(BROWSER_CARRIERS)("%s carries 3 MiB each way, on channels of both sides", async (carrier) => {
    const node = await openNode({ carriers: [carrier] });
    const key = Uint8Array.from(await start()) as Transport["self"];
    expect(await dial(contactOf(node), 3 << 20)).toBe(carrier);
    await exchange(await node.open(key, ECHO), 3 << 20);
  });

  test.each(BROWSER_CARRIERS)("%s refuses a node with another key, and outlives garbage", async (carrier) => {
    const node = await openNode({ carriers: [carrier] });
    const other = await start();
    await start();
    await expect(dial({ ...contactOf(node), peer: other })).rejects.toThrow("another identity answers");
    const pids = gatewayPids(carrier);
    await sendGarbage(node, carrier);
    expect(await dial(contactOf(node))).toBe(carrier);
    expect(gatewayPids(carrier)).toEqual(pids);
  });

  test.each(["webtransport", "webrtc"] as const)(
    "the gateway for %s comes back after kill -9",
    async (carrier) => {
      const node = await openNode({ carriers: [carrier] });
      const contact = contactOf(node);
      const key = Uint8Array.from(await start()) as Transport["self"];
      await page.evaluate((to) => member.hold(to), contact);
      const toPage = await node.open(key, ECHO);
      process.kill(gatewayPids(carrier)[0]!, "SIGKILL");
      await until(() => expect(toPage.closed).toBe(true));
      await until(async () => expect(await page.evaluate(() => member.isHeldClosed())).toBe(true));
      await until(async () => expect(await dial(contact)).toBe(carrier));
      await node.close();
      expect(gatewayPids(carrier)).toEqual([]);
    },
  );

  test("webrtc can be dropped in the middle of a handshake or a write, and dialled again", async () => {
    const contact = contactOf(await openNode({ carriers: ["webrtc"] }));
    await start();
    for (const afterMs of [0, 20, 80])
      await page.evaluate(([to, ms]) => member.giveUp(to, ms), [contact, afterMs] as const);
    // After abandoned handshakes, Chromium delays the next ones, so that a dial can time out.
    const interrupt = (count: number) =>
      page.evaluate(([to, frames]) => member.interrupt(to, frames).then(() => true), [
        contact,
        count,
      ] as const);
    for (const count of [0, 8]) await until(async () => expect(await interrupt(count)).toBe(true));
    await until(async () => expect(await dial(contact)).toBe("webrtc"));
  });

  test("an address outlasts one change of the certificate; after two, the page uses WebRTC", async () => {
    // Chromium checks the real date, so the node starts in the past.
    let periodsAgo = 2;
    const clock: Clock = {
      now: () => Date.now() - periodsAgo * CERTIFICATE_PERIOD_MS,
      after: (_, callback) => systemClock.after(20, callback),
    };
    const node = await openNode({ carriers: ["webtransport", "webrtc"], clock });
    const contacts = [contactOf(node)];
    while (periodsAgo > 0) {
      periodsAgo--;
      await new Promise((resolve) => node.traversal!.watch(resolve));
      contacts.push(contactOf(node));
    }
    expect(new Set(contacts.map(({ addresses }) => addresses.join())).size).toBe(3);
    await start(["webtransport"]);
    expect(await dial(contacts[1]!)).toBe("webtransport");
    await start();
    expect(await dial(contacts[0]!)).toBe("webrtc");
  });

  test("leaves no error uncaught", () => expect(errors).toEqual([]));

  test("an https page skips ws:// except on its own machine, and gets through a reverse proxy", async () => {
    const node = await openNode({ carriers: ["websocket"] });
    const { pem, privateKey } = webRtcCertificate(randomBytes(32));
    const proxy = createTlsServer({ cert: pem, key: privateKey }, (socket) =>
      pipeline(socket, connect(portOf(node, "websocket"), "127.0.0.1"), socket, () => undefined),
    );
    onTestFinished(() => void proxy.close());
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    const { page: secure } = await trustingBrowser.open();
    await secure.route("**", (route) => route.fulfill(contentOf(new URL(route.request().url()).pathname)));
    await secure.goto("https://localhost/");
    await secure.evaluate(() => member.start());
    const addresses = [
      "/ip4/192.168.1.2/tcp/1/ws",
      "/ip4/127.0.0.1/tcp/1/ws",
      "/dns/a.invalid/tcp/443/tls/ws",
    ];
    expect(await secure.evaluate((all) => all.map(member.canDial), addresses)).toEqual([false, true, true]);
    await secure.context().grantPermissions(["local-network-access"]);
    const contact = {
      ...contactOf(node),
      addresses: parseAnnounced(`wss://localhost:${(proxy.address() as AddressInfo).port}/sync`),
    };
    expect(await secure.evaluate((to) => member.exchange(to, 100), contact)).toBe(contact.addresses[0]);
  });
});
