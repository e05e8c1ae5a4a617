import { describe, expect, it } from "vitest";
import { utf8, type PubKey } from "@lattice/model";
import {
  sourcesAmong,
  sourcesForMove,
  sourcesForTeam,
  type Holders,
  type LinkedPeer,
  type Source,
  type Sources,
} from "../../src/features/membership/account/sources/order-sources.ts";

const peer = (name: string): Source => ({ peer: utf8(name) as PubKey, addresses: [`${name}:1`] });
const linked = (name: string): LinkedPeer => ({ ...peer(name), proven: [], known: [] });
const namesOf = (sources: Sources): string =>
  sources.map(({ peer: key }) => new TextDecoder().decode(key)).join(" ");

/** `devices` has the time at which each was last heard. */
function holders(keepers: readonly string[], devices: Record<string, number> = {}): Holders {
  return {
    keepers: keepers.map((name) => ({ ...peer(name), isKeeper: true })),
    devices: Object.entries(devices).map(([name, heardMs]) => ({ ...peer(name), heardMs })),
  };
}

describe("for its account, a device asks", () => {
  it.each([
    ["keepers before devices", holders(["cloud", "attic"], { phone: 9 }), "cloud attic phone"],
    [
      "the device that was heard last first",
      holders([], { desk: 2, phone: 9, tablet: 1 }),
      "phone desk tablet",
    ],
    [
      "no device without an address",
      { keepers: [], devices: [{ ...peer("desk"), addresses: [], heardMs: 9 }] },
      "",
    ],
  ])("%s", (_, account, names) => {
    expect(namesOf(sourcesAmong(account))).toBe(names);
  });
});

describe("for a team, a device asks", () => {
  it.each([
    ["the link's members, and then the account's holders", ["ann"], "ann cloud phone"],
    ["each peer once", ["phone", "ann", "cloud"], "phone ann cloud"],
    ["the account's holders if the link names nobody", [], "cloud phone"],
  ])("%s", (_, members, names) => {
    expect(namesOf(sourcesForTeam(members.map(linked), holders(["cloud"], { phone: 1 })))).toBe(names);
  });

  it("at the addresses that have worked, then those of the link, and then all others", () => {
    const member = { ...peer("cloud"), isKeeper: true };
    const sources = sourcesForTeam([{ ...member, proven: ["good"], known: ["other", "good"] }], holders([]));
    expect(sources).toEqual([{ ...member, addresses: ["good", "cloud:1", "other"] }]);
  });
});

describe("for the account that it is moving into, a device asks", () => {
  const former = holders(["attic"], { tablet: 1 });

  it.each([
    ["only the keepers of a team that has any", [holders(["cloud"], { phone: 1 })], former, "cloud"],
    [
      "its person's devices in a team without one",
      [holders(["cloud"]), holders([], { phone: 1 })],
      former,
      "cloud phone",
    ],
    ["a keeper of two teams once", [holders(["cloud"]), holders(["club", "cloud"])], former, "cloud club"],
    ["the holders of the old account if its teams have none", [holders([])], former, "attic tablet"],
    ["nobody without teams and an old account", [], undefined, ""],
  ])("%s", (_, teams, formerAccount, names) => {
    expect(namesOf(sourcesForMove(teams, formerAccount))).toBe(names);
  });
});
