/** Which requests a keeper takes, and how it counts the teams of an account (keepers.md). */
import { createGenesis } from "@lattice/kernel";
import { kvstore } from "@lattice/kvstore";
import { concatBytes, HybridClock, sha256, toHex, utf8 } from "@lattice/model";
import { decodeKeeperToken } from "@lattice/node/internal/keeper";
import { keepers } from "@lattice/proto";
import { FakeClock, FakeRandom, signerNamed } from "@lattice/testkit";
import { describe, expect, it } from "vitest";
import { makeToken } from "../../src/accounts/grant.ts";
import { assertRoomForTeam, judgeRequest } from "../../src/accounts/keep-request.ts";
import { Registry } from "../../src/accounts/registry.ts";
import { keptTypeOf } from "../../src/team/kept-type.ts";
import { GRANT, recordOf } from "./records.ts";

const identity = signerNamed("keeper").publicKey;
const tokenKey = signerNamed("tokens");
const other = signerNamed("other");
const failure = (code: string) => expect.objectContaining({ code });

describe("a request", () => {
  function genesisOf(change: Partial<Parameters<typeof createGenesis>[0]> = {}) {
    const parts = { signer: other, random: new FakeRandom(), hlc: new HybridClock(new FakeClock()) };
    const { body, signature } = createGenesis({ type: keptTypeOf("core:kvstore"), ...parts, ...change });
    return { genesisBody: body, genesisSignature: signature! };
  }
  const tokenOf = (...given: Parameters<typeof makeToken>) => decodeKeeperToken(makeToken(...given))!;
  const signedBy = (signer: typeof other, keeper = identity) =>
    tokenOf({ identity: keeper, addresses: [] }, { grant: GRANT, tokenKey: signer });
  const judge = (
    request: Partial<keepers.KeepRequest>,
    change: Partial<Parameters<typeof judgeRequest>[1]> = {},
  ) =>
    judgeRequest(keepers.KeepRequest.create({ ...genesisOf(), ...request }), {
      identity,
      tokenKey: tokenKey.publicKey,
      nowMs: GRANT.expiresMs - 1,
      allowed: undefined,
      ...change,
    });

  it("is taken with the grant of its token, or else with that of the allow list", () => {
    const { genesisBody: body, genesisSignature: signature } = genesisOf();
    const allowed = { ...GRANT, account: "allowed" };
    expect(judge(signedBy(tokenKey), { allowed })).toEqual({
      id: toHex(sha256(body)),
      genesis: { body, signature },
      grant: GRANT,
    });
    const unsigned = tokenOf({ identity, addresses: ["here"] });
    expect([judge(unsigned, { allowed }).grant, unsigned.addresses]).toEqual([allowed, ["here"]]);
  });

  it("has a signature over the keeper and the grant, so that tokens outlast a release", () => {
    const { grant, signature } = signedBy(tokenKey);
    expect(signature).toEqual(tokenKey.sign(concatBytes(utf8("lattice/keeper-grant/1"), identity, grant)));
  });

  // prettier-ignore
  it.each<[string, () => unknown, string]>([
    ["without a token", () => judge({}), "permission-denied"],
    ["with a token that another key has signed", () => judge(signedBy(other)), "permission-denied"],
    ["with a token for another keeper", () => judge(signedBy(tokenKey, other.publicKey)), "permission-denied"],
    ["with a signature that is cut short", () => judge({ ...signedBy(tokenKey), signature: utf8("x") }), "permission-denied"],
    ["with an expired token", () => judge(signedBy(tokenKey), { nowMs: GRANT.expiresMs }), "permission-denied"],
    ["for a child store", () => judge(genesisOf({ parent: sha256(identity) }), { allowed: GRANT }), "invalid-argument"],
    ["for a plain store", () => judge(genesisOf({ type: kvstore }), { allowed: GRANT }), "invalid-argument"],
  ])("is refused %s", (_, request, code) => {
    expect(request).toThrow(failure(code));
  });
});

describe("an account", () => {
  it("has room for a team until its teams or its bytes reach the limit", () => {
    const account = { grant: GRANT, teamCount: GRANT.teamCountMax - 1, usedBytes: GRANT.quotaBytes - 1 };
    assertRoomForTeam(account);
    for (const full of [{ teamCount: GRANT.teamCountMax }, { usedBytes: GRANT.quotaBytes }])
      expect(() => assertRoomForTeam({ ...account, ...full })).toThrow(failure("resource-exhausted"));
  });

  it("sums its teams as they change, move and go", () => {
    const registry = new Registry();
    const second = { ...GRANT, account: "second" };
    const sums = () =>
      registry.accounts().map(({ grant, teamCount, usedBytes }) => [grant.account, teamCount, usedBytes]);
    for (const [id, bytes] of [
      ["a", 1],
      ["b", 20],
      ["a", 300],
    ] as const)
      registry.put(recordOf(id, { bytes }));
    expect(sums()).toEqual([["first", 2, 320]]);
    registry.put(recordOf("b", { bytes: 20, grant: second }));
    expect(sums()).toEqual([
      ["first", 1, 300],
      ["second", 1, 20],
    ]);
    for (const id of ["a", "unknown"]) registry.remove(id);
    expect([sums(), registry.size, registry.teams()]).toEqual([[["second", 1, 20]], 1, [registry.get("b")]]);
  });

  it("has the limits of the newest token that it has used", () => {
    const registry = new Registry();
    const issued = (issuedMs: number, quotaBytes: number) => ({ ...GRANT, issuedMs, quotaBytes });
    registry.put(recordOf("a", { grant: issued(1, 10) }));
    for (const grant of [issued(3, 30), issued(3, 31), issued(2, 20)]) registry.noteGrant(grant);
    expect([issued(1, 10), issued(4, 40)].map((grant) => registry.accountOf(grant))).toEqual([
      { grant: issued(3, 30), teamCount: 1, usedBytes: 0 },
      { grant: issued(4, 40), teamCount: 1, usedBytes: 0 },
    ]);
  });
});

it("a team is found by each store that it has now", () => {
  const registry = new Registry();
  for (const child of ["old", "new"]) registry.put(recordOf("a", { stores: ["a", child] }));
  expect(["a", "new", "old"].map((store) => registry.ofStore(store)?.id)).toEqual(["a", "a", undefined]);
});

describe("a guest", () => {
  const seat = (id: string, isPresent = true) => ({ person: `person of ${id}`, id, isPresent });

  it("counts with its bytes, but not as a team", () => {
    const registry = new Registry();
    registry.put(recordOf("guest", { isGuest: true, bytes: 7 }));
    registry.put(recordOf("empty", { grant: { ...GRANT, account: "second" } }));
    expect(registry.accounts()).toMatchObject([
      { teamCount: 0, usedBytes: 7 },
      { teamCount: 1, usedBytes: 0 },
    ]);
  });

  it("has as hosts the teams that still use the keeper, and in which its person is a member", () => {
    const registry = new Registry();
    const hostsOf = (guest: string) => registry.hostsOf(guest).map(({ id }) => id);
    registry.put(recordOf("first", { guests: [seat("ann"), seat("ben")] }));
    registry.put(recordOf("second", { guests: [seat("ann")] }));
    registry.put(recordOf("left", { guests: [seat("ann", false), seat("ben")] }));
    registry.put(recordOf("released", { guests: [seat("ann")], releasedMs: 1 }));
    expect(["ann", "ben", "cara"].map(hostsOf)).toEqual([["first", "second"], ["first", "left"], []]);
    registry.remove("first");
    registry.put(recordOf("left"));
    expect(["ann", "ben"].map(hostsOf)).toEqual([["second"], []]);
  });
});
