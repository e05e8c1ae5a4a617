import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openStore } from "@lattice/kernel";
import { kvstore } from "@lattice/kvstore";
import { signerFromSeed, systemClock, systemRandom, type Clock } from "@lattice/model";
import { MemoryNetwork } from "@lattice/testkit/internal";
import { SYNC_PROTOCOL } from "@lattice/sync";
import { expect, it, onTestFinished } from "vitest";
import { Connector } from "../src/sessions/connector.ts";
import { SIMULTANEOUS_MS } from "../src/limits.ts";
import { syncWithPeer } from "../src/sessions/peer-sync.ts";
import { errorLog } from "../src/error-log.ts";
import { Features } from "../src/feature.ts";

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
  const logged = errorLog(undefined);
  const transport = network.transport(store.author);
  const connector = new Connector({
    ...{ transport, dial: () => transport.open(peer, SYNC_PROTOCOL), clock, random: systemRandom },
    ...{ stores: () => [store], peersOf: () => [peer] },
    ...{ features: new Features({ clock, logged }), logged },
  });
  connector.evaluate();
  const outcome = await syncWithPeer(store, peer, { clock, connector, signal: undefined });
  const same = outcome.kind === "synced" && outcome.same;
  await connector.close();
  expect(same).toBe(false);
  expect(nowMs).toBeGreaterThan(SIMULTANEOUS_MS);
});
