/** One mock for each way in which routers differ. test/reach uses a real one. */
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { NotForwarded } from "../../src/port-mapping/outcome.ts";
import {
  HOST,
  IP_1,
  LACKS_LOOPBACK_NETWORK,
  MockRouter,
  OUTSIDE,
  SEARCH_MS,
  searchAnswer,
  type Action,
  type Quirks,
} from "./mock-router.ts";

const IP_2 = IP_1.replace(/1$/, "2");
const PPP = IP_1.replace("WANIP", "WANPPP");
const HERE = `${HOST}:4000`;
const NEIGHBOUR = { to: "127.0.0.9:4000", seconds: 0, label: "game" };
const TAKEN = { "UDP 4000": NEIGHBOUR, "TCP 4000": NEIGHBOUR };
/** The first spare ports of 127.0.0.1:4000 and 127.0.0.1:443. */
const SPARE = 53840;
const SPARE_OF_443 = 63093;

function refuseAdding(code: number, when: (action: Action) => boolean = () => true): Pick<Quirks, "refuse"> {
  return { refuse: (action) => !/^(?:Get|Delete)/.test(action.name) && when(action) && code };
}

/** Writes the answer without the help of Node's HTTP server. */
function raw(format: (status: number, xml: string) => string): Quirks {
  return { send: ({ socket }, { status, xml }) => void socket!.end(format(status, xml)) };
}

const ONLY_PERMANENT = refuseAdding(725, ({ seconds }) => seconds !== 0);
const NO_RENEWAL = refuseAdding(718, ({ existing }) => existing !== undefined);

interface Success {
  readonly port?: number;
  readonly insidePort?: number;
  readonly isPermanent?: boolean;
  readonly knowsRouter?: boolean;
}

const WORKING: [string, Quirks, Success?][] = [
  ["follows the rules", {}],
  ["allows only permanent leases", ONLY_PERMANENT, { isPermanent: true }],
  [
    "calls a lifetime an invalid argument",
    refuseAdding(402, ({ seconds }) => seconds !== 0),
    { isPermanent: true },
  ],
  ["has given the port to another machine", { entries: TAKEN }, { port: SPARE }],
  [
    "has given the port away and allows only permanent leases",
    { ...ONLY_PERMANENT, entries: TAKEN },
    { port: SPARE, isPermanent: true },
  ],
  ...[729, 606, 501].map((code): [string, Quirks, Success] => [
    `reserves the port with error ${code}`,
    refuseAdding(code, ({ port }) => port === 4000),
    { port: SPARE },
  ]),
  [
    "forbids privileged ports",
    refuseAdding(716, ({ port }) => port < 1024),
    { insidePort: 443, port: SPARE_OF_443 },
  ],
  [
    "requires the same port on both sides",
    refuseAdding(724, ({ port, insidePort }) => port !== insidePort),
    { insidePort: 443, port: 443 },
  ],
  [
    "must choose the port itself",
    { services: [{ type: IP_2 }], ...refuseAdding(718, ({ name }) => name === "AddPortMapping") },
    { port: 7777 },
  ],
  ["sees a conflict in a renewal", NO_RENEWAL],
  [
    "sees a conflict in the renewal of a permanent lease",
    { refuse: (action) => NO_RENEWAL.refuse!(action) || ONLY_PERMANENT.refuse!(action) },
    { isPermanent: true },
  ],
  ["cannot look up a mapping", { refuse: ({ name }) => name === "GetSpecificPortMappingEntry" && 401 }],
  ["uses PPP", { services: [{ type: PPP }] }],
  [
    "uses the names of the DSL Forum",
    { services: [{ type: PPP.replace("schemas-upnp-org", "dslforum-org") }] },
  ],
  [
    "lists an unused connection with an old address",
    {
      services: [
        { status: "Disconnected", outside: "203.0.113.99" },
        { type: PPP, status: "Up" },
      ],
    },
  ],
  [
    "lists connections with a zero, an empty and a private address",
    { services: [{ outside: "0.0.0.0" }, { outside: "" }, { outside: "10.0.0.2" }, {}] },
  ],
  ["calls its only connection unconfigured", { services: [{ status: "Unconfigured" }] }],
  ["has no status", { refuse: ({ name }) => name === "GetStatusInfo" && 401 }],
  ["has its services at the port of URLBase", { hasUrlBase: true }],
  ["has a relative control URL", { services: [{ path: "/igd/control", controlUrl: () => "control" }] }],
  [
    "means a relative control URL to start at the root",
    { services: [{ path: "/control", controlUrl: () => "control" }] },
  ],
  [
    "names a wrong host in its control URL",
    { services: [{ controlUrl: (port) => `http://127.0.0.9:${port}/control/0` }] },
  ],
  ["has an entity in its control URL", { services: [{ path: "/c?a&b", controlUrl: () => "/c?a&amp;b" }] }],
  [
    "names a wrong host in LOCATION",
    { searchAnswers: (port) => [searchAnswer(`http://127.0.0.9:${port}/igd/device.xml`)] },
  ],
  [
    "has a floating address",
    {
      answersFrom: "127.0.0.8",
      searchAnswers: (port) => [searchAnswer(`http://127.0.0.8:${port}/igd/device.xml`)],
    },
  ],
  [
    "writes odd headers in SSDP",
    { searchAnswers: (port) => [`HTTP/1.1 200 OK\nLocation :\thttp://${HOST}:${port}/igd/device.xml\n`] },
  ],
  [
    "answers with other devices first",
    {
      searchAnswers: (port) => [
        "",
        searchAnswer("ftp://x/"),
        ...["printer.xml", "gone.xml", "igd/device.xml"].map((path) =>
          searchAnswer(`http://${HOST}:${port}/${path}`),
        ),
      ],
    },
  ],
  ["answers only unicast", { answersSearch: ({ isMulticast }) => !isMulticast }],
  ["answers only multicast", { answersSearch: ({ isMulticast }) => isMulticast }],
  ...["InternetGatewayDevice:2", "WANIPConnection:1", "WANPPPConnection:1", "upnp:rootdevice"].map(
    (name): [string, Quirks] => [
      `answers only a search for ${name}`,
      { answersSearch: ({ target }) => target.endsWith(name) },
    ],
  ),
  ["is not known to the system", {}, { knowsRouter: false }],
  [
    "puts prefixes and attributes on all elements",
    {
      ...ONLY_PERMANENT,
      rewrite: (xml) =>
        xml.replaceAll(/<(\w+)>/g, '<n-1:$1\n xmlns:n-1="x">\n ').replaceAll(/<\/(\w+)>/g, " </n-1:$1>"),
    },
    { isPermanent: true },
  ],
  [
    "uses comments, CDATA and lower case",
    {
      rewrite: (xml) =>
        xml.replaceAll(/<controlURL>([^<]*)/g, "<!-- <controlURL>/old --><controlurl><![CDATA[$1]]>"),
    },
  ],
  [
    "sends faults with status 200",
    { ...ONLY_PERMANENT, send: (response, { xml }) => void response.end(xml) },
    { isPermanent: true },
  ],
  [
    "sends chunks",
    {
      send(response, { status, xml }) {
        response.writeHead(status);
        for (const part of xml.match(/[^]{1,40}/g)!) response.write(part);
        response.end();
      },
    },
  ],
  [
    "speaks HTTP 1.0 with bare line feeds",
    raw((status, xml) => `HTTP/1.0 ${status} OK\nServer: x\n\n${xml}`),
  ],
  [
    "announces a longer body than it sends",
    raw((status, xml) => `HTTP/1.1 ${status} OK\r\nContent-Length: ${xml.length + 2}\r\n\r\n${xml}`),
  ],
  ["speaks only NAT-PMP", { speaks: ["NAT-PMP"] }],
  ["speaks only PCP", { speaks: ["PCP"] }],
  ["speaks all protocols", { speaks: ["PCP", "NAT-PMP", "UPnP"] }],
  [
    "answers PCP and NAT-PMP, but allows only UPnP",
    { speaks: ["PCP", "NAT-PMP", "UPnP"], refuse: ({ name }) => /^(?:PCP|NAT-PMP)$/.test(name) && 2 },
  ],
  ...(["PCP", "NAT-PMP"] as const).flatMap((protocol): [string, Quirks, Success?][] => [
    [`chooses another port in ${protocol}`, { speaks: [protocol], entries: TAKEN }, { port: 7777 }],
    [
      `sends short packets and answers to other requests in ${protocol}`,
      {
        speaks: [protocol],
        packets: (answer) => [
          answer.subarray(0, 3),
          ...(answer.length === 16 || answer.length === 60
            ? [answer.subarray(0, 14), Buffer.from(answer).fill(1, 8)]
            : []),
          answer,
        ],
      },
    ],
  ]),
];

const FAILING: [string, Quirks, Omit<NotForwarded, "router">][] = [
  ["does not answer", { speaks: [] }, { state: "silent" }],
  [
    "is only a printer",
    {
      answersSearch: ({ target }) => target === "upnp:rootdevice",
      searchAnswers: (port) => [searchAnswer(`http://${HOST}:${port}/printer.xml`, "upnp:rootdevice")],
    },
    { state: "silent" },
  ],
  ["is outside the network", { answersFrom: "127.0.1.8" }, { state: "silent" }],
  ...(["UPnP", "PCP", "NAT-PMP"] as const).flatMap((protocol): typeof FAILING => [
    [
      `is behind another one in ${protocol}`,
      { speaks: [protocol], outside: "100.64.0.2" },
      { state: "double-nat", protocol, outsideHost: "100.64.0.2" },
    ],
    [
      `has the address 0.0.0.0 in ${protocol}`,
      { speaks: [protocol], outside: "0.0.0.0" },
      { state: "disconnected", protocol },
    ],
  ]),
  [
    "is the end of a carrier's tunnel",
    { outside: "192.0.0.2" },
    { state: "double-nat", protocol: "UPnP", outsideHost: "192.0.0.2" },
  ],
  [
    "fails to name its address",
    { refuse: ({ name }) => name === "GetExternalIPAddress" && 501 },
    { state: "disconnected", protocol: "UPnP" },
  ],
  [
    "requires the same port, which is taken",
    { entries: TAKEN, ...refuseAdding(724, ({ port }) => port !== 4000) },
    { state: "port-taken", protocol: "UPnP", code: 718 },
  ],
  [
    "wants a password",
    raw(() => "HTTP/1.1 401 Unauthorized\r\n\r\n"),
    { state: "not-allowed", protocol: "UPnP" },
  ],
  [
    "sends an endless description",
    { rewrite: (xml) => xml + "<!--".repeat(20_000) },
    { state: "invalid-answer", protocol: "UPnP" },
  ],
  [
    "grants no lifetime",
    { speaks: ["NAT-PMP"], ...refuseAdding(2), packets: (answer) => [answer.fill(0, 2, 4).fill(0, 12)] },
    { state: "invalid-answer", protocol: "NAT-PMP" },
  ],
  [
    "ends a refusal after its code",
    { speaks: ["NAT-PMP"], packets: (answer) => [Buffer.of(0, answer[1]!, 0, 3)] },
    { state: "disconnected", protocol: "NAT-PMP", code: 3 },
  ],
  ...(
    [
      ["UPnP", 606, "not-allowed"],
      ["UPnP", 728, "full"],
      ["UPnP", 715, "refused"],
      ["UPnP", 727, "refused"],
      ["UPnP", 725, "refused"],
      ["NAT-PMP", 2, "not-allowed"],
      ["NAT-PMP", 4, "full"],
      ["PCP", 2, "not-allowed"],
      ["PCP", 8, "full"],
      ["PCP", 12, "double-nat"],
    ] as const
  ).map(([protocol, code, state]): (typeof FAILING)[number] => [
    `always answers ${protocol} error ${code}`,
    // A request for port 0 would succeed, and expose the whole machine.
    { speaks: [protocol], ...refuseAdding(code, ({ port }) => port !== 0) },
    { state, protocol, code },
  ]),
];

describe.skipIf(LACKS_LOOPBACK_NETWORK)("a node", () => {
  // No timeout ends a request on a slow machine.
  beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] }));
  afterEach(() => void vi.useRealTimers());

  it.for(WORKING)("maps, renews and removes its port if the router %s", async ([, quirks, success = {}]) => {
    const { port = 4000, insidePort = 4000, isPermanent = false, knowsRouter = true } = success;
    let requestCount = 0;
    const refuse = (action: Action): number | false => {
      if (action.protocol === "TCP") requestCount++;
      return quirks.refuse?.(action) ?? false;
    };
    using router = await MockRouter.start({ ...quirks, refuse });
    const { mapper, outcomes } = router.client({ port: insidePort, knowsRouter });
    await mapper.start();
    const entry = expect.objectContaining({ to: `${HOST}:${insidePort}`, seconds: isPermanent ? 0 : 3600 });
    expect(Object.fromEntries(router.table)).toEqual({
      ...quirks.entries,
      [`UDP ${port}`]: entry,
      [`TCP ${port}`]: entry,
    });
    expect(mapper.addresses).toEqual([`/ip4/${OUTSIDE}/udp/${port}/quic-v1`, `/ip4/${OUTSIDE}/tcp/${port}`]);

    requestCount = 0;
    mapper.noteNetworkChanged();
    await mapper.start();
    expect(requestCount).toBeGreaterThan(0);
    expect(outcomes).toMatchObject([{ state: "forwarded", router: HOST, isPermanent }]);
    await mapper.close();
    expect(Object.fromEntries(router.table)).toEqual(quirks.entries ?? {});
  });

  it.for(FAILING)(
    "reports the reason and leaves nothing behind if the router %s",
    async ([, quirks, reason]) => {
      using router = await MockRouter.start(quirks);
      if (reason.state === "silent") vi.useRealTimers();
      const { mapper, outcomes } = router.client({ onAnswer: () => void vi.advanceTimersByTime(SEARCH_MS) });
      await mapper.start();
      expect(outcomes).toEqual([{ ...reason, router: HOST }]);
      expect([mapper.addresses, Object.fromEntries(router.table)]).toEqual([[], quirks.entries ?? {}]);
      await mapper.close();
    },
  );

  it.for<[string, Quirks]>([
    ["permanent mappings at a spare port", { ...ONLY_PERMANENT, entries: TAKEN }],
    ["mappings of PCP", { speaks: ["PCP"] }],
  ])("takes over its %s after a crash", async ([, quirks]) => {
    using router = await MockRouter.start(quirks);
    const crashed = router.client();
    const restarted = router.client();
    await crashed.mapper.start();
    await restarted.mapper.start();
    expect(restarted.outcomes).toEqual(crashed.outcomes);
    await restarted.mapper.close();
    expect(Object.fromEntries(router.table)).toEqual(quirks.entries ?? {});
    await crashed.mapper.close();
  });

  it("removes the permanent mappings of its earlier address", async () => {
    using router = await MockRouter.start(ONLY_PERMANENT);
    let host = "127.0.0.2";
    const { mapper } = router.client({ hosts: () => [host] });
    await mapper.start();
    host = HOST;
    mapper.noteNetworkChanged();
    await mapper.start();
    expect([...router.table.values()].map(({ to }) => to)).toEqual([HERE, HERE]);
    await mapper.close();
    expect(router.table.size).toBe(0);
  });

  it("uses a mapping that the user has made, and leaves it", async () => {
    const manual = { to: HERE, seconds: 0, label: "my laptop" };
    using router = await MockRouter.start({ ...NO_RENEWAL, entries: { "UDP 4000": manual } });
    const { mapper } = router.client();
    await mapper.start();
    expect(mapper.addresses).toContain(`/ip4/${OUTSIDE}/udp/4000/quic-v1`);
    await mapper.close();
    expect([...router.table.values()]).toEqual([manual]);
  });

  it("leaves the port to a machine that got it after the router restarted", async () => {
    using router = await MockRouter.start();
    const { mapper } = router.client();
    await mapper.start();
    router.table.set("UDP 4000", NEIGHBOUR);
    await mapper.close();
    expect([...router.table.values()]).toEqual([NEIGHBOUR]);
  });

  it("announces one carrier if the router refuses the other", async () => {
    using router = await MockRouter.start(refuseAdding(728, ({ protocol }) => protocol === "UDP"));
    const { mapper } = router.client();
    await mapper.start();
    expect(mapper.addresses).toEqual([`/ip4/${OUTSIDE}/tcp/4000`]);
    await mapper.close();
  });
});
