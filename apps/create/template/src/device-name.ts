const BROWSERS = { Firefox: /Firefox|FxiOS/, Edge: /Edg/, Chrome: /Chrom|CriOS/, Safari: /Safari/ };
const SYSTEMS = { iPhone: /iPhone/, Android: /Android/, Windows: /Windows/, Mac: /Mac/, Linux: /Linux/ };

function firstIn(patterns: Record<string, RegExp>): string | undefined {
  return Object.keys(patterns).find((name) => patterns[name].test(navigator.userAgent));
}

/** Users tell their devices apart by this. */
export const DEVICE_NAME = `${firstIn(BROWSERS) ?? "A browser"} on ${firstIn(SYSTEMS) ?? "a device"}`;
