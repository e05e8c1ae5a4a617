/** Chooses the format of a snapshot by the headers of the call. */
import { isClientOfRelease01 } from "../compat/snapshot-client.ts";

/** `lattice` is the encoded state, which release 0.1 can restore. `etcd` is a bbolt database. */
export type SnapshotFormat = "lattice" | "etcd";

export const FORMAT_HEADER = "lattice-snapshot-format";

export function wantedFormat(headers: { get(name: string): string | undefined }): SnapshotFormat {
  const named = headers.get(FORMAT_HEADER);
  if (named === "lattice" || named === "etcd") return named;
  return isClientOfRelease01(headers) ? "lattice" : "etcd";
}
