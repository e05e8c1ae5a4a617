/** Chooses the format of a snapshot by the headers of the call. */

/** `lattice` is the encoded state, which the first release can restore. `etcd` is a bbolt database. */
export type SnapshotFormat = "lattice" | "etcd";

export const FORMAT_HEADER = "lattice-snapshot-format";

export function wantedFormat(headers: { get(name: string): string | undefined }): SnapshotFormat {
  const named = headers.get(FORMAT_HEADER);
  if (named === "lattice" || named === "etcd") return named;
  return isFirstRelease(headers) ? "lattice" : "etcd";
}

/**
 * The client of the first release names no format, and could not restore etcd's. It differs from etcd's clients
 * in that it uses grpc-js and requires a leader.
 */
function isFirstRelease(headers: { get(name: string): string | undefined }): boolean {
  return (
    headers.get("hasleader") === "true" && headers.get("user-agent")?.startsWith("grpc-node-js/") === true
  );
}
