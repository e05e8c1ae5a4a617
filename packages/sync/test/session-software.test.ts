import { describe, expect, it } from "vitest";
import { Team } from "../../../test/harness/stores/team.ts";
import { addresses } from "../src/index.ts";
import { FakePeer } from "./fake-peer.ts";

const short = "/ip4/192.0.2.7/tcp/4001";
const long = `/dns4/${"x".repeat(300)}/tcp/4001`;

async function greet(hello: { level: number; schema: number }) {
  const team = new Team(2);
  const store = await team.member(0);
  const heard: unknown[] = [];
  const owner = store.replica.self;
  const other = team.signers[1]!.publicKey;
  const list = [
    { peer: owner, addresses: [short, long] },
    { peer: other, addresses: [long] },
  ];
  const fake = new FakePeer(store, team.clock, other, {
    extend: (session) => [addresses(session, { list: () => list, learn: () => {} })],
    onHello: (software) => heard.push(software),
  });
  await fake.hello(hello);
  await fake.rest();
  const told = fake.heard.flatMap((frame) => (frame.oneofKind === "addresses" ? frame.addresses.peers : []));
  fake.session.close();
  await fake.ended;
  return { heard, addresses: told.map((each) => each.addresses) };
}

describe("the version of a peer's software", () => {
  it("is in its hello, and old versions get no address that they would reject", async () => {
    expect(await greet({ level: 0, schema: 0 })).toEqual({
      heard: [{ level: 0, schema: 0 }],
      addresses: [[short]],
    });
    expect(await greet({ level: 1, schema: 3 })).toEqual({
      heard: [{ level: 1, schema: 3 }],
      addresses: [[short, long], [long]],
    });
  });
});
