/**
 * Reports a Node version that is too old. Every other package imports this one, so the report comes before
 * missing features cause errors.
 */
const NODE_MIN = "22.2";

const version = typeof process === "undefined" ? undefined : process.versions?.node;

if (version !== undefined && compareVersions(version, NODE_MIN) < 0) {
  throw new Error(
    `Lattice needs Node ${NODE_MIN} or newer, and this is Node ${version}: install a newer one`,
  );
}

function compareVersions(a: string, b: string): number {
  const [majorA = 0, minorA = 0] = a.split(".").map(Number);
  const [majorB = 0, minorB = 0] = b.split(".").map(Number);
  return majorA - majorB || minorA - minorB;
}
