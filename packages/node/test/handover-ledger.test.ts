import type { Store } from "@lattice/kernel";
import { expect, it } from "vitest";
import { Allowance } from "../src/features/membership/members/handover/allowance.ts";
import type { HandoverPorts } from "../src/features/membership/members/handover/handover-ports.ts";
import type { Removal } from "../src/features/membership/members/handover/removal.ts";
import { HANDOVER_BYTES_MAX } from "../src/limits.ts";

const FIXTURE = '{"fileBytes":100000,"files":{"photo":true},"endMs":604801000}';

/** The allowance of a person without cut writes, whose revocation has the id `0a0b`. */
function allowanceAt(nowMs: number, settings: Map<string, string>): Allowance {
  const root = {
    system: { keysOf: () => [Uint8Array.of(1)], isFormerMember: () => false },
    history: { local: { tips: () => [] } },
  };
  const ports = {
    clock: { now: () => nowMs },
    catalog: { below: () => [] },
    membership: { revocationsOf: () => [{ id: Uint8Array.of(10, 11) }] },
    inventory: { setting: settings.get.bind(settings), putSetting: settings.set.bind(settings) },
  };
  return new Allowance(root as unknown as Store, {} as Removal, ports as unknown as HandoverPorts);
}

it("saves a handover in its documented form", async () => {
  const settings = new Map<string, string>();
  const allowance = allowanceAt(1_000, settings);
  await allowance.beginFile("photo", { hash: new Uint8Array(32), size: 100_000n });
  await allowance.endFile("photo");
  expect([...settings]).toEqual([["handover/0a0b", FIXTURE]]);
});

it("goes on from a saved handover until its end", () => {
  const settings = new Map([["handover/0a0b", FIXTURE]]);
  const allowance = allowanceAt(604_800_999, settings);
  expect([allowance.isOpen, allowance.hasFile("photo")]).toEqual([true, true]);
  expect(allowance.leftBytes()).toBe(HANDOVER_BYTES_MAX - 100_000);
  expect(allowanceAt(604_801_000, settings).isOpen).toBe(false);
});
