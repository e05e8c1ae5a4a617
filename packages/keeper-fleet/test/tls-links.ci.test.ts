import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect, createSecureServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { getCACertificates, setDefaultCACertificates } from "node:tls";
import type { Channel } from "@lattice/net";
import { expect, it, onTestFinished, vi } from "vitest";
import { allOf } from "../../../test/harness/nodes/steps.ts";
import { until } from "../../../test/harness/until.ts";
import { openTlsLinks } from "../src/index.ts";

const host = "127.0.0.1";

async function started(key = 1) {
  const links = await openTlsLinks(new Uint8Array(32).fill(key), { host, port: 0 });
  const accepted: Channel[] = [];
  links.handle((link) => accepted.push(link));
  onTestFinished(() => links.close());
  return { ...links, accepted };
}

async function linked() {
  const a = await started();
  const b = await started();
  const open = async () => {
    const near = await a.open(b.address);
    await until(() => b.accepted.length > 0);
    return [near, b.accepted.pop()!] as const;
  };
  return { a, b, open };
}

it.each([0, 1])("delivers all that side %i sends after the other has closed", async (side) => {
  const ends = await (await linked()).open();
  const sender = ends[side]!;
  const reader = ends[1 - side]!;
  await reader.close();
  expect([await allOf(sender.frames), sender.closed]).toEqual([[], false]);
  const frames = [1, 4 << 20, 3].map((length) => new Uint8Array(length).fill(7));
  const reading = allOf(reader.frames);
  for (const frame of frames) await sender.send(frame);
  await sender.close();
  expect(await reading).toEqual(frames);
});

it.each([0, 1])(
  "lets side %i wait for a slow reader, without holding up another link, until an abort",
  async (side) => {
    const { open } = await linked();
    const ends = await open();
    const [near, far] = await open();
    let sentCount = 0;
    const sending = (async () => {
      for (; sentCount < 1_000; sentCount++) await ends[side]!.send(new Uint8Array(64 << 10));
    })();
    await Promise.all([near.send(new Uint8Array(4 << 20)).then(() => near.close()), allOf(far.frames)]);
    expect(sentCount).toBeLessThan(20);
    ends[1 - side]!.abort();
    await expect(sending).rejects.toMatchObject({ code: "closed" });
  },
);

it("keeps a link while thousands of others are aborted, and ends it when its process goes", async () => {
  const { a, b, open } = await linked();
  const [near] = await open();
  const others = await Promise.all(Array.from({ length: 1_500 }, () => a.open(b.address)));
  await until(() => b.accepted.length === others.length);
  for (const link of others) link.abort();
  await until(() => b.accepted.every(({ closed }) => closed));
  expect(near.closed).toBe(false);
  await b.close();
  expect([await allOf(near.frames), near.closed]).toEqual([[], true]);
});

it("takes no link from another keeper, or from a client without the key", async () => {
  const own = await started();
  const other = await started(2);
  expect(await allOf((await other.open(own.address)).frames)).toEqual([]);
  await once(connect(`https://${own.address}`, { rejectUnauthorized: false }), "error");
  expect(own.accepted).toEqual([]);
});

it("opens no link to a server that has a trusted certificate instead of the key", async () => {
  const read = (name: string) =>
    readFileSync(join(import.meta.dirname, "../../consensus/raft-net/test/certificates", name), "utf8");
  const trusted = getCACertificates();
  const onStream = vi.fn<() => void>();
  setDefaultCACertificates([read("cluster.crt")]);
  const server = createSecureServer({ cert: read("member.crt"), key: read("member.key") }).on(
    "stream",
    onStream,
  );
  onTestFinished(() => {
    server.close();
    setDefaultCACertificates(trusted);
  });
  await once(server.listen(0, host), "listening");
  const link = await (await started()).open(`${host}:${(server.address() as AddressInfo).port}`);
  await until(() => link.closed || onStream.mock.calls.length > 0);
  expect(onStream).not.toHaveBeenCalled();
});
