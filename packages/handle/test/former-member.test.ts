import { expect, it } from "vitest";
import { assertMember } from "../src/host/members.ts";

const root = {} as never;
const child = {} as never;

/** A member has told this node, without proof, that it was removed. */
function refusedNode(live: unknown[]): never {
  return {
    departures: { stateOf: () => ({ kind: "removed", text: "ann has removed this node" }) },
    rootOf: () => root,
    livePeers: (store: unknown) => (live.includes(store) ? [new Uint8Array(32)] : []),
  } as never;
}

it("refuses a write to a child whose session outlives that of its root", () => {
  expect(() => assertMember(refusedNode([child]), child)).toThrow("ann has removed this node");
});

it("accepts a write to a child while another member still syncs the root", () => {
  expect(() => assertMember(refusedNode([root]), child)).not.toThrow();
});
