/** Errors for keys that etcd holds and Lattice cannot. */
import { LatticeError } from "@lattice/model";
import { CHANGE_BYTES_MAX, KEY_BYTES_MAX } from "@lattice/mvcc";
import { SHOWN_KEY_BYTES_MAX } from "./limits.ts";

export function unsupportedChange({
  key,
  value,
}: {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}): LatticeError {
  const size =
    key.length > KEY_BYTES_MAX
      ? `has ${key.length} bytes, and Lattice allows ${KEY_BYTES_MAX}`
      : `has ${key.length + value.length} bytes with its value, and Lattice allows ${CHANGE_BYTES_MAX}`;
  return new LatticeError(
    "too-large",
    `the key ${keyText(key)} ${size}: delete it in etcd, run "etcdctl compact --physical" with the latest ` +
      `revision, then try again`,
  );
}

/** Quoted, on one line, and shortened. */
export function keyText(key: Uint8Array): string {
  const start = Buffer.from(key.subarray(0, SHOWN_KEY_BYTES_MAX)).toString();
  return JSON.stringify(key.length > SHOWN_KEY_BYTES_MAX ? `${start}…` : start);
}
