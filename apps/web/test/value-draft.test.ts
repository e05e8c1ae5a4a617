import { expect, it } from "vitest";
import type { Head } from "../src/value/kv-messages.ts";
import { mergeDraft } from "../src/value/value-draft.ts";

function head(hash: number, content: Pick<Head, "value" | "file">): Head {
  return { hash: Uint8Array.of(hash), author: new Uint8Array(), timestamp: 0n, cut: false, ...content };
}

it("starts a merge with all values in one format, without files and deletions", () => {
  const heads = [
    head(1, { value: Uint8Array.of(0x61) }),
    head(2, { value: new Uint8Array(), file: { size: 1n, hash: new Uint8Array() } }),
    head(3, {}),
    head(4, { value: Uint8Array.of(0xff) }),
  ];
  expect(mergeDraft(heads)).toEqual({ text: "61\nff", form: "hex", over: ["01", "02", "03", "04"] });
});
