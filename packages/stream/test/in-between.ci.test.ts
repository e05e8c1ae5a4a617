/** What can happen between the two ends. */
import { PassThrough, Transform } from "node:stream";
import { admit, type Store } from "@lattice/kernel";
import { kvstore } from "@lattice/kvstore";
import { afterEach, describe, expect, it, vi } from "vitest";
import { encodeWelcome } from "../src/handshake.ts";
import { authorIn, copyStore, serveStore, syncStore } from "../src/index.ts";
import { SILENCE_MS_MAX, STRANGER_BYTES_MAX, WINDOW_BYTES } from "../src/limits.ts";
import { Link } from "../src/link.ts";
import { get, memberOf, newDirectory, original, pipePair, put, served, strangerOf } from "./copies.ts";

const STEP_BYTES = process.env["LATTICE_LONG_TESTS"] === undefined ? 29 : 1;

interface Fault {
  readonly kind: "cut" | "flip";
  readonly way: "up" | "down";
  readonly at: number;
}

/** Serves the store behind a pipe that records its bytes, and breaks at one of them. */
function tapped(store: Store, fault?: Fault) {
  const seen = { up: Buffer.alloc(0), down: Buffer.alloc(0) };
  const out = { up: new PassThrough(), down: new PassThrough() };
  const into = (way: Fault["way"]) =>
    new Transform({
      transform(chunk: Buffer, _encoding, done) {
        const at = fault?.way === way ? fault.at - seen[way].length : -1;
        const isHit = at >= 0 && at < chunk.length;
        seen[way] = Buffer.concat([seen[way], chunk]);
        if (isHit && fault!.kind === "flip") chunk[at]! ^= 1;
        const isCut = isHit && fault!.kind === "cut";
        if (out[way].writable) out[way].write(isCut ? chunk.subarray(0, at) : chunk);
        if (isCut) for (const each of Object.values(out)) each.end();
        done();
      },
    }).on("close", () => out[way].end());
  const result = serveStore(store, { readable: out.up, writable: into("down") });
  return { stream: { readable: out.down, writable: into("up") }, result, seen };
}

describe("a relay", () => {
  it("sees no value, key or id if it only passes bytes on", async () => {
    const office = await original();
    const laptop = await memberOf(office);
    await put(office, "key", "a secret value");
    const { stream, seen } = tapped(office);
    await syncStore(laptop, stream);
    const bytes = Buffer.concat([seen.up, seen.down]);
    for (const secret of [Buffer.from("a secret value"), office.author, laptop.author, office.genesisHash])
      expect(bytes.includes(Buffer.from(secret))).toBe(false);
  });

  it("is refused if it decrypts, and passes the client's proof on", async () => {
    const office = await original();
    const laptop = await memberOf(office);
    const [near, far] = pipePair();
    const { stream, result } = served(office);
    const toClient = new Link(far, "server");
    const toServer = new Link(stream, "client");
    const syncing = syncStore(laptop, near).catch((error: unknown) => error);
    await Promise.all([toClient.binding(), toServer.binding()]);
    await toServer.send((await toClient.frames.next()).value!);
    const answer = (await toServer.frames.next()).value!;
    await toClient.send(answer);
    expect(answer).toHaveLength(2);
    expect(await result).toMatchObject({ error: { code: "unauthenticated" } });
    expect(await syncing).toMatchObject({ code: "unauthenticated" });
  });

  it("gets nothing from the client with a server's answer of another connection", async () => {
    const office = await original();
    const laptop = await memberOf(office);
    const [near, far] = pipePair();
    const toClient = new Link(far, "server");
    const other = new Link(served(office).stream, "client");
    const syncing = syncStore(laptop, near).catch((error: unknown) => error);
    await toClient.frames.next();
    const { intention, signature } = office.history.genesis;
    await toClient.send(encodeWelcome(office, await other.binding(), { body: intention.body, signature }));
    expect(await syncing).toMatchObject({ code: "unauthenticated" });
    expect((await toClient.frames.next()).done).toBe(true);
    await other.close();
  });
});

describe("a stream that breaks", () => {
  it.each(["up", "down"] as const)(
    "ends both sides, at any byte on its way %s",
    async (way) => {
      const office = await original();
      const laptop = await memberOf(office);
      await syncStore(laptop, served(office).stream);
      // Each cut is later, until a whole sync fits before it.
      for (let at = 0, isDone = false; !isDone; at += STEP_BYTES) {
        if ((await get(office, "last")) === (await get(laptop, "last")))
          await put(way === "up" ? laptop : office, "last", `${at}`);
        const { stream, result, seen } = tapped(office, { kind: "cut", way, at });
        const outcome = await syncStore(laptop, stream).then(
          ({ same }) => `same: ${same}`,
          (error: { code: string }) => error.code,
        );
        expect(["same: true", "unavailable"], `at ${at}`).toContain(outcome);
        expect([undefined, "unavailable"], `at ${at}`).toContain((await result).error?.code);
        isDone = seen[way].length <= at;
        if (isDone) expect(outcome).toBe("same: true");
      }
      expect(await get(laptop, "last")).toBe(await get(office, "last"));
    },
    300_000,
  );

  it("fails if a byte is changed", async () => {
    const office = await original();
    const laptop = await memberOf(office);
    await put(office, "large", "x".repeat(10_000));
    const { stream, result } = tapped(office, { kind: "flip", way: "down", at: 8_000 });
    await expect(syncStore(laptop, stream)).rejects.toThrow("damaged");
    await result;
    expect(await get(laptop, "large")).toBeUndefined();
  });

  it("leaves a first copy that does not open, and that the next call completes", async () => {
    const office = await original();
    const options = { directory: newDirectory(), type: kvstore, id: office.id };
    await admit(office, authorIn(options.directory));
    for (let at = 0; at < 8; at++) await put(office, `${at}`, "x".repeat(500_000));
    for (const at of [100, 1_900, 2_500_000]) {
      const { stream } = tapped(office, { kind: "cut", way: "down", at });
      await expect(copyStore(stream, options)).rejects.toMatchObject({ code: "unavailable" });
      await expect(original(options.directory)).rejects.toThrow(
        "unfinished copy of a store: call copyStore again",
      );
    }
    const { stream, seen } = tapped(office);
    await (await copyStore(stream, options)).close();
    expect(seen.down.length).toBeLessThan(7 * 500_000);

    // A later call that breaks takes nothing from the whole copy.
    const later = tapped(office);
    await expect(copyStore(later.stream, { ...options, signal: AbortSignal.abort() })).rejects.toThrow(
      "cancelled",
    );
    expect(await get(await original(options.directory), "7")).toHaveLength(500_000);
  });
});

describe("a server that stalls without being silent", () => {
  afterEach(() => void vi.useRealTimers());

  it("has a limited time for its proof", async () => {
    const laptop = await original();
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const readable = new PassThrough();
    const syncing = syncStore(laptop, { readable, writable: new PassThrough() }).catch(
      (error: unknown) => error,
    );
    // The start of a TLS record.
    for (const byte of [22, 3, 3]) {
      readable.write(Uint8Array.of(byte));
      await new Promise(setImmediate);
      vi.advanceTimersByTime(SILENCE_MS_MAX / 2);
    }
    expect(await syncing).toMatchObject({ code: "timeout", message: expect.stringContaining("prove") });
  });

  it("loses a new copy if it is not a member", async () => {
    const office = await original();
    const stranger = await strangerOf(office);
    vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
    const [near, far] = pipePair();
    const link = new Link(far, "server");
    const directory = newDirectory();
    const copying = copyStore(near, { directory, type: kvstore, id: office.id }).catch(
      (error: unknown) => error,
    );
    await link.frames.next();
    link.trust();
    const { intention, signature } = office.history.genesis;
    await link.send(encodeWelcome(stranger, await link.binding(), { body: intention.body, signature }));
    await link.frames.next();
    vi.advanceTimersByTime(SILENCE_MS_MAX);
    expect(await copying).toMatchObject({ code: "timeout", message: expect.stringContaining("member") });
    await expect(original(directory)).rejects.toThrow("unfinished copy");
  });
});

describe("a link", () => {
  async function linked(): Promise<[Link, Link]> {
    const { port1, port2 } = new MessageChannel();
    const links: [Link, Link] = [new Link(port1, "client"), new Link(port2, "server")];
    await Promise.all(links.map((link) => link.binding()));
    return links;
  }
  const frame = new Uint8Array(WINDOW_BYTES / 2).fill(1);

  it("takes little from a stranger", async () => {
    const [client, server] = await linked();
    await client.send(frame.subarray(0, STRANGER_BYTES_MAX));
    expect((await server.frames.next()).done).toBe(true);
    await client.close();
  });

  it("makes a sender wait until its frames are read", async () => {
    const [client, server] = await linked();
    await server.send(frame);
    let hasRoom = false;
    const sending = server.send(frame).then(() => (hasRoom = true));
    await client.send(Uint8Array.of(1));
    await server.frames.next();
    expect(hasRoom).toBe(false);
    await client.frames.next();
    await sending;
    await client.close();
  });

  it("ends if the sender does not wait", async () => {
    const [client, server] = await linked();
    await Promise.all(Array.from({ length: 8 }, () => server.send(frame)));
    expect(client.error.code).toBe("resource-exhausted");
  });
});
