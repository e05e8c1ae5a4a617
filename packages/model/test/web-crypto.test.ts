import { afterEach, expect, it, vi } from "vitest";
import { confirmSignature } from "../src/platform/web-crypto.ts";
import { verifySignature, type PubKey } from "../src/index.ts";
import { edgeCases, honestCases, misreadCases, shortKeyCases, type EdgeCase } from "./edge-signatures.ts";

afterEach(() => void vi.restoreAllMocks());

async function confirmed(cases: EdgeCase[]): Promise<EdgeCase[]> {
  const verdicts = await Promise.all(
    cases.map(({ key, message, signature }) => confirmSignature(key, message, signature)),
  );
  return cases.filter((_, at) => verdicts[at]);
}

it("confirms honest signatures, and none that is invalid", async () => {
  expect(await confirmed(honestCases())).toEqual(honestCases());
  for (const { name, key, message, signature } of await confirmed(edgeCases()))
    expect(verifySignature(key as PubKey, message, signature), name).toBe(true);
});

it("does not ask an engine about values that it could misread, or crash on", async () => {
  vi.spyOn(crypto.subtle, "verify").mockResolvedValue(true);
  expect(await confirmed([...misreadCases(), ...shortKeyCases()])).toEqual([]);
});

it("confirms nothing in a browser without Ed25519", async () => {
  vi.spyOn(crypto.subtle, "importKey").mockRejectedValue(new DOMException("", "NotSupportedError"));
  expect(await confirmed(honestCases("a key that is not imported yet"))).toEqual([]);
});
