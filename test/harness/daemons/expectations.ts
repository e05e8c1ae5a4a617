import { expect } from "vitest";
import type { Answer } from "../../../apps/cli/demo/node-process.ts";
import type { Daemon } from "./daemon.ts";

/** Checks that a command failed and printed a single line, which contains all of `says`. */
export function expectRefusal({ code, out, err }: Answer, ...says: readonly (string | RegExp)[]): void {
  expect({ err, out }, err).toEqual({ err: expect.stringMatching(/^error: [^\n]+\n$/), out: "" });
  expect([1, 2], err).toContain(code);
  for (const part of says) {
    if (typeof part === "string") expect(err).toContain(part);
    else expect(err).toMatch(part);
  }
}

export async function expectSame(first: Daemon, second: Daemon): Promise<void> {
  await first.answer("store", "sync");
  await second.answer("store", "sync");
  expect(await first.digest()).toBe(await second.digest());
}

interface Verified {
  readonly state_digest: string;
  readonly rebuilt_digest: string;
  readonly problems: readonly string[];
}

/** `store verify` finds no problem, and the state matches the log. */
export async function expectVerified(node: Daemon): Promise<void> {
  const { state_digest, rebuilt_digest, problems } = await node.json<Verified>("store", "verify");
  expect(state_digest).toMatch(/^[0-9a-f]{64}$/);
  expect({ rebuilt_digest, problems }).toEqual({ rebuilt_digest: state_digest, problems: [] });
}
