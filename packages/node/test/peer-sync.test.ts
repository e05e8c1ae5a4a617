import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openStore } from "@lattice/kernel";
import { kvstore } from "@lattice/kvstore";
import { signerFromSeed, systemClock, systemRandom, type Clock } from "@lattice/model";
import { MemoryNetwork } from "@lattice/net";
import { SYNC_PROTOCOL } from "@lattice/sync";
import { expect, it, onTestFinished } from "vitest";
import { Connector } from "../src/connector.ts";
import { SIMULTANEOUS_MS } from "../src/limits.ts";
import { syncWithPeer } from "../src/peer-sync.ts";

it("a sync keeps dialing for as long as a peer may prefer its session from before a restart", async () => {
  const directory = mkdtempSync(join(tmpdir(), "lattice-peer-sync-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  await using store = await openStore({ directory, type: kvstore });
  // Pauses between dials pass at once, and timeouts never.
  let nowMs = 0;
  const clock: Clock = {
    now: () => nowMs,
    after: (ms, callback) =>
      systemClock.after(0, () => {
        if (ms >= 10_000) return;
        nowMs += ms;
        callback();
      }),
  };
  const network = new MemoryNetwork();
  const peer = signerFromSeed(new Uint8Array(32)).publicKey;
  network.transport(peer).handle(SYNC_PROTOCOL, (channel) => void setImmediate(() => channel.abort()));
  const none = () => [];
  const transport = network.transport(store.author);
  const connector = new Connector({
    ...{ transport, dial: () => transport.open(peer, SYNC_PROTOCOL), clock, random: systemRandom },
    ...{ stores: () => [store], peersOf: () => [peer], addressBook: none },
    ...{ onAddresses: none, onSession: none, onClock: none, onSoftware: none },
  });
  connector.evaluate();
  const { same } = await syncWithPeer(store, peer, { clock, connector, signal: undefined });
  await connector.close();
  expect(same).toBe(false);
  expect(nowMs).toBeGreaterThan(SIMULTANEOUS_MS);
});
