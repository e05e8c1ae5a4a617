import { VERSION } from "@lattice/model/internal/version";
import { sync } from "@lattice/proto";
import { SET_SUM_BYTES, SetSum, sha256 } from "@lattice/model";
import { expect, it, vi } from "vitest";
import { Team } from "../../../test/harness/stores/team.ts";
import { Wire } from "../../../test/harness/stores/wire.ts";
import { OUTDATED, serveJoin } from "../src/index.ts";
import { FakePeer } from "./fake-peer.ts";

/** What the nodes of releases 0.1, 0.2 and 0.5, and the pages of release 0.3, say about themselves. */
const TOO_OLD = [
  { level: 0 },
  { level: 1, software: "0.1.0" },
  { level: 4, software: "0.5.0" },
  { level: 3 },
];

async function greet(hello: Partial<sync.Hello>) {
  const team = new Team(2);
  const onHello = vi.fn<() => void>();
  const fake = new FakePeer(await team.member(0), team.clock, team.signers[1]!.publicKey, { onHello });
  await fake.hello({ fingerprint: new Uint8Array(SET_SUM_BYTES), ...hello });
  await fake.say({ oneofKind: "frontier", frontier: { tips: [], last: true } });
  await fake.rest();
  fake.session.close();
  return { heard: fake.heard, end: await fake.ended, onHello };
}

it.each([{ software: "0.6.0" }, {}, { software: VERSION }, { software: "9.0.0" }])(
  "a peer with the hello %j syncs, and learns this node's version",
  async (hello) => {
    const { heard, end } = await greet(hello);
    expect(heard[0]).toMatchObject({ hello: { version: 1, software: VERSION } });
    expect(heard.map(({ oneofKind }) => oneofKind)).toContain("drained");
    expect(end).toEqual({ kind: "closed" });
  },
);

it.each(TOO_OLD)(
  "a peer with the hello %j gets a hello of another protocol, and nothing else",
  async (hello) => {
    const { heard, end, onHello } = await greet(hello);
    expect(heard).toMatchObject([{ hello: { version: 1 } }, { hello: { version: 0 } }]);
    expect(end).toEqual({
      kind: "refused",
      code: OUTDATED,
      message: expect.stringContaining("after an update"),
    });
    expect(onHello).not.toHaveBeenCalled();
  },
);

it("a newcomer of 0.5, whose join names no version, is told at its first sync to update", async () => {
  const genesisOnly = new SetSum();
  genesisOnly.add(sha256(Uint8Array.of(1)));
  const { heard, end } = await greet({ level: 4, software: "0.5.0", fingerprint: genesisOnly.encode() });
  expect(heard.slice(1)).toMatchObject([
    { refused: { message: expect.stringContaining("update it to 0.6") } },
  ]);
  expect(end).toMatchObject({ kind: "refused", code: OUTDATED });
});

it.each([...TOO_OLD, { level: 4, version: 2 }])(
  "a newcomer with %j is told to update, and not admitted",
  async (fields) => {
    const { clock, signers } = new Team(2);
    const [member, newcomer] = new Wire(signers[0]!.publicKey, signers[1]!.publicKey).ends;
    const serving = serveJoin(member, { clock, grant: () => Promise.reject(new Error("not to be asked")) });
    await newcomer.send(sync.JoinRequest.toBinary(sync.JoinRequest.create({ version: 1, ...fields })));
    const { value } = await newcomer.frames[Symbol.asyncIterator]().next();
    expect(sync.JoinReply.fromBinary(value as Uint8Array).reply).toMatchObject({
      refused: { code: "permission-denied", name: "level" },
    });
    newcomer.abort();
    await serving;
  },
);
