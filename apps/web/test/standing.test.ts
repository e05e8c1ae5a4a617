import { describe, expect, it } from "vitest";
import { daemon } from "@lattice/proto";
import { conclude } from "../src/peers/conclusion.ts";
import { overallOf, standingsOf } from "../src/peers/standing.ts";

const COMPLETE = { verdict: "complete", lackedCount: 0n, hasOwnWrites: true };
const BEHIND = { verdict: "behind", lackedCount: 1n };

interface Facts {
  readonly members?: readonly Partial<daemon.MemberReceipt>[];
  readonly receipts?: Partial<daemon.ReceiptsReply>;
  readonly status?: Partial<daemon.StoreStatus>;
}

function judge({ members = [COMPLETE], receipts, status }: Facts) {
  const all = members.map((member, at) => ({
    peer: Uint8Array.of(at),
    name: `m${at}`,
    live: true,
    ...member,
  }));
  const whole = daemon.StoreStatus.create({ ...status, receipts: { ...receipts, members: all } });
  const peers = all.map(({ peer, name, live }) => daemon.Peer.create({ peer, name, live }));
  const standings = standingsOf(peers, whole.receipts);
  return { standings, status: whole, ...overallOf(whole, standings) };
}

describe("the first sentence about the members", () => {
  it("is good if all are connected and have confirmed everything", () => {
    expect(judge({})).toMatchObject({ tone: "good", text: "Everybody has every write" });
  });

  it.each<[string, Facts]>([
    ["Only this device has a copy", { members: [] }],
    ["lacks 4 writes", { members: [{ ...BEHIND, lackedCount: 4n }] }],
    ["has not confirmed what it has", { members: [COMPLETE, {}] }],
    ["has not confirmed your latest write", { members: [{ lackedCount: 0n }] }],
    ["does not keep this store", { members: [{ absent: true }] }],
    [
      "has no confirmed copy of 1 child store",
      { members: [{ ...COMPLETE, verdict: "partial", lackedStores: ["a"] }] },
    ],
    [
      "has every write, but may lack 1 file",
      { members: [{ ...COMPLETE, verdict: "partial", lackedFileCount: 1 }] },
    ],
    [
      "has every write of the stores that this device can check",
      { members: [{ ...COMPLETE, verdict: "unchecked" }] },
    ],
    ["Everybody has the writes that this device has", { members: [{ ...COMPLETE, live: false }] }],
    ["2 writes may exist only on this device", { receipts: { unconfirmedCount: 2n } }],
    ["1 file may exist only on this device", { receipts: { onlyHereFileCount: 1 } }],
    ["1 file is damaged or missing on this device", { receipts: { lostFileCount: 1 } }],
    ["Some files or child stores may exist only on this device", { receipts: { uncounted: true } }],
    ["This device holds back 1 write", { status: { floatingCount: 1 } }],
    ["This device has a warning about this store", { status: { warnings: ["a clock is wrong"] } }],
  ])("is not good if it says: %s", (text, facts) => {
    expect(judge(facts).text).toBe(text);
    expect(judge(facts).tone).not.toBe("good");
  });

  it("does not call a page at the keeper disconnected", () => {
    const { standings, status } = judge({ members: [{ ...COMPLETE, live: false }] });
    const online = standings.map((each) => ({ ...each, peer: { ...each.peer, via: "keeper" } }));
    expect(overallOf(status, online)).toEqual({ tone: "good", text: "Everybody has every write", more: [] });
  });

  it("puts problems first", () => {
    const { standings, more } = judge({ members: [COMPLETE, {}, BEHIND] });
    expect(standings.map(({ peer }) => peer.name)).toEqual(["m2", "m1", "m0"]);
    expect(more).toEqual(["1 other member may lack writes too"]);
  });
});

describe("the conclusion of a check", () => {
  const conclusion = (
    steps: Partial<daemon.WhyStep>[],
    own: Partial<daemon.WhyStep>[] = [],
    facts: Facts = {},
  ) => conclude(judge(facts).standings[0]!, daemon.WhyReply.create({ members: [{ steps }], steps: own }));

  it("names the step that fails, and not an earlier warning", () => {
    const steps = [
      { check: "discovery", verdict: "warning" },
      { check: "dial", verdict: "problem" },
    ];
    expect(conclusion(steps)).toMatchObject({ text: "is unreachable", step: { check: "dial" } });
  });

  it("is good only if this device is fine and the receipts agree", () => {
    expect(conclusion([]).tone).toBe("good");
    expect(conclusion([], [{ check: "clock", verdict: "problem" }]).tone).toBe("problem");
    expect(conclusion([], [], { members: [BEHIND] }).text).toBe("is connected, but lacks 1 write");
  });
});
