import { createHash } from "node:crypto";
import fc from "fast-check";
import { expect, it } from "vitest";
import { TrailingChecksum } from "../../src/client/trailing-checksum.ts";

const content = Buffer.from(Array.from({ length: 512 }, (_, at) => at));
const whole = Buffer.concat([content, createHash("sha256").update(content).digest()]);

function check(bytes: Buffer, sizes: readonly number[]): void {
  const end = new TrailingChecksum();
  for (const size of [...sizes, bytes.length]) end.add(bytes.subarray(end.bytes, end.bytes + size));
  end.check();
}

it("a snapshot in pieces of any size passes, unless a bit is flipped", () => {
  const sizes = fc.array(fc.nat(70), { maxLength: 20, size: "max" });
  const property = fc.property(sizes, fc.nat(whole.length - 1), (all, at) => {
    check(whole, all);
    const damaged = Buffer.from(whole.with(at, whole[at]! ^ 1));
    expect(() => check(damaged, all)).toThrow("damaged or incomplete");
  });
  fc.assert(property);
});
