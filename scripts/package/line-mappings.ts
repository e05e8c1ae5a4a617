const DIGITS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

/**
 * Reduces the `mappings` of a source map to the segments that start another line of a source. Lines stay exact, at a
 * fifth of the size. A segment is its column, source, source line and source column, each relative to the one before.
 */
export function lineMappings(mappings: string): string {
  let pending = [0, 0, 0, 0];
  const lines = mappings.split(";").map((line) => {
    const kept: string[] = [];
    pending[0] = 0;
    for (const segment of line.match(/[^,]+/g) ?? []) {
      const steps = decode(segment);
      pending = pending.map((sum, at) => sum + (steps[at] ?? 0));
      if (kept.length > 0 && pending[1] === 0 && pending[2] === 0) continue;
      kept.push(pending.map((step) => encode(step < 0 ? 1 - 2 * step : 2 * step)).join(""));
      pending.fill(0);
    }
    return kept.join(",");
  });
  return lines.join(";");
}

/** A digit has five bits, the lowest first; digits from `g` on are followed by another. The lowest bit is the sign. */
function decode(segment: string): number[] {
  return segment.match(/[g-z\d+/]*[A-Za-f]/g)!.map((digits) => {
    const bits = digits.split("").reduceRight((sum, digit) => sum * 32 + (DIGITS.indexOf(digit) % 32), 0);
    return bits % 2 === 1 ? -(bits >> 1) : bits >> 1;
  });
}

function encode(bits: number): string {
  return bits < 32 ? DIGITS[bits]! : DIGITS[32 + (bits % 32)]! + encode(bits >> 5);
}
