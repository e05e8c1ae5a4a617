/** Any machine on the local network can answer in the name of the router. */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import fc from "fast-check";
import { expect, it } from "vitest";
import { utf8 } from "../../packages/model/src/index.ts";
import { findNatPmp } from "../../packages/net/src/port-mapping/nat-pmp.ts";
import { MappingError } from "../../packages/net/src/port-mapping/outcome.ts";
import { findPcp } from "../../packages/net/src/port-mapping/pcp.ts";
import { sectionsOf, textOf } from "../../packages/net/src/port-mapping/upnp/xml.ts";
import { fuzzRuns, mutateBytes } from "../../packages/proof/testkit/src/mutate-bytes.ts";

const HOST = "127.0.0.1";
const INSIDE = { carrier: "quic", host: HOST, port: 4001 } as const;
const OUTSIDE = [203, 0, 113, 1];

it.each([
  {
    name: "NAT-PMP",
    find: findNatPmp,
    answerTo: (request: Buffer) =>
      request[1] === 0
        ? Buffer.of(0, 128, 0, 0, 0, 0, 0, 1, ...OUTSIDE)
        : Buffer.concat([Buffer.of(0, 129, 0, 0, 0, 0, 0, 1), request.subarray(4)]),
  },
  {
    name: "PCP",
    find: (link: Parameters<typeof findPcp>[0], signal: AbortSignal) =>
      findPcp(link, new Uint8Array(32), signal),
    answerTo: (request: Buffer) =>
      Buffer.of(2, 128 + request[1]!, ...request.subarray(2, 56), ...(request[1] === 0 ? [] : OUTSIDE)),
  },
])("a damaged answer in $name gives a lease or a reason", async ({ find, answerTo }) => {
  await using router = createSocket("udp4");
  await once(router.bind(0, HOST), "listening");
  const link = { from: HOST, to: { host: HOST, port: router.address().port } };
  const samples: Buffer[] = [];
  let damaged: Uint8Array | undefined;
  let skippedCount = 0;
  router.on("message", (request, { port }) => {
    if (damaged === undefined) samples.push(answerTo(request));
    else if (skippedCount-- === 0) router.send(damaged, port, HOST);
    // If the client ignores the damaged answer, it takes this one.
    router.send(answerTo(request), port, HOST);
  });
  const map = async () => {
    const { signal } = new AbortController();
    return await (await find(link, signal)).map(INSIDE, { outsidePort: 4001, seconds: 60 }, signal);
  };
  expect(await map()).toMatchObject({ outsideHost: OUTSIDE.join("."), outsidePort: 4001, seconds: 60 });
  await fc.assert(
    fc.asyncProperty(mutateBytes(samples, { bytesMax: 1100 }), fc.nat(1), async (bytes, at) => {
      damaged = bytes;
      skippedCount = at;
      await map().then(
        ({ outsideHost }) => expect(outsideHost).toMatch(/^\d+\.\d+\.\d+\.\d+$/),
        (error: unknown) => expect(error).toBeInstanceOf(MappingError),
      );
    }),
    fuzzRuns(200),
  );
});

it("damaged XML of a router gives only text that it contains", () => {
  const sample = `<root><!-- a --><s:service x="1"><controlURL>/a?b&amp;c&constructor;</controlURL></s:service>
    <service><controlURL><![CDATA[/ctl]]></controlURL></service></root>`;
  fc.assert(
    fc.property(mutateBytes([utf8(sample)]), (bytes) => {
      const xml = Buffer.from(bytes).toString();
      for (const section of sectionsOf(xml, "service")) {
        const text = textOf(section, "controlURL");
        expect([...text].filter((letter) => !`${section}&<>"'`.includes(letter))).toEqual([]);
      }
    }),
    fuzzRuns(400),
  );
});
