/** Chooses the format of a snapshot by the headers of the call. */

/** `lattice` is the encoded state. `etcd` is a bbolt database. */
export type SnapshotFormat = "lattice" | "etcd";

export const FORMAT_HEADER = "lattice-snapshot-format";

export function wantedFormat(headers: { get(name: string): string | undefined }): SnapshotFormat {
  return headers.get(FORMAT_HEADER) === "lattice" ? "lattice" : "etcd";
}
