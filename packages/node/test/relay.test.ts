import { LatticeError, type Hash } from "@lattice/model";
import { sync } from "@lattice/proto";
import { Role } from "@lattice/systemstore";
import { FakeClock, MemoryNetwork, signerNamed } from "@lattice/testkit";
import { expect, it, onTestFinished } from "vitest";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { createRoot, share } from "../../../test/harness/nodes/steps.ts";
import { RELAY_PERIOD_MS } from "../src/reach/limits.ts";
import { Relay, RELAY_PROTOCOL, TUNNEL_PROTOCOL } from "../src/reach/relay.ts";
import { ask, refuse } from "../src/reach/requests.ts";

/** A relay with the store of an owner and a writer, and a quota of 100 bytes. Each target sends 60 bytes. */
async function setUp() {
  const clock = new FakeClock();
  const mesh = new Mesh();
  onTestFinished(() => mesh[Symbol.asyncDispose]());
  const owner = await mesh.node("owner");
  const store = await createRoot(owner);
  await share(owner, store, await mesh.node("writer"));
  const network = new MemoryNetwork();
  const nodes = Object.fromEntries(
    ["owner", "writer", "stranger", "relay"].map((name) => [
      name,
      network.transport(mesh.signer(name).publicKey),
    ]),
  );
  for (const node of Object.values(nodes))
    node.handle(TUNNEL_PROTOCOL, (channel) => void channel.send(new Uint8Array(60)));
  const transport = nodes["relay"]!;
  const relay = new Relay({
    transport,
    clock,
    quotaBytes: 100,
    rootStores: { roots: () => [store], peersOf: () => store.system.memberKeys() },
  });
  transport.handle(RELAY_PROTOCOL, (channel) => void relay.serve(channel));
  const fetch = async (from: string, to: string, secretHash?: Hash) => {
    const request = sync.RelayRequest.toBinary({
      target: nodes[to]!.self,
      secretHash: secretHash ?? new Uint8Array(0),
    });
    const { rest } = await ask(await nodes[from]!.open(transport.self, RELAY_PROTOCOL), request, {
      clock,
      signal: new AbortController().signal,
    });
    for await (const frame of rest.frames) return frame.length;
    return 0;
  };
  return { clock, owner, store, fetch };
}

it("a relay serves strangers only with an open invite", async () => {
  const { owner, store, fetch } = await setUp();
  const { secretHash } = await owner.invite(store, { role: Role.WRITER, expiresInMs: 0 });
  await expect(fetch("stranger", "owner")).rejects.toThrow("only for members");
  await expect(fetch("owner", "stranger")).rejects.toThrow("only for members");
  expect(await fetch("stranger", "owner", secretHash)).toBe(60);
  await store.submitSystem({ oneofKind: "uninvite", uninvite: { secretHash } });
  await expect(fetch("stranger", "owner", secretHash)).rejects.toThrow("only for members");
});

it("a used-up quota stops only the member that has asked, for a day", async () => {
  const { clock, fetch } = await setUp();
  expect(await fetch("writer", "owner")).toBe(60);
  expect(await fetch("writer", "owner").catch(() => 0)).toBe(0);
  await expect(fetch("writer", "owner")).rejects.toMatchObject({
    message: "the quota for today is used up",
    details: { limit: "quota" },
  });
  expect(await fetch("owner", "writer")).toBe(60);
  clock.advance(RELAY_PERIOD_MS);
  expect(await fetch("writer", "owner")).toBe(60);
});

it("another limit of a relay is not taken for its quota", async () => {
  const clock = new FakeClock();
  const network = new MemoryNetwork();

  const [relay, member] = ["relay", "member"].map((name) => network.transport(signerNamed(name).publicKey));
  const limit = new LatticeError("resource-exhausted", "too many tunnels are open");
  relay!.handle(RELAY_PROTOCOL, (channel) => void refuse(channel, limit, clock));
  const channel = await member!.open(relay!.self, RELAY_PROTOCOL);
  const asking = ask(channel, Uint8Array.of(0), { clock, signal: new AbortController().signal });
  const { message, details } = LatticeError.from(await asking.catch((error: unknown) => error));
  expect([message, details]).toEqual([limit.message, {}]);
});
