/** Describes a request for the log by its keys and size. Values and passwords are never read. */
import { BinaryReader, WireType } from "@protobuf-ts/runtime";
import { LOGGED_KEY_BYTES_MAX, SEARCHED_FIELDS_MAX } from "./limits.ts";

/** `method` is a name such as `Range`. The request may be invalid. */
export function requestSummary(method: string, request: Uint8Array): string {
  return `${method}${keysOf(method, request)} (${request.length} bytes)`;
}

function keysOf(method: string, request: Uint8Array | undefined): string {
  if (method === "Txn") return firstKeysOf(request);
  if (method !== "Put" && method !== "Range" && method !== "DeleteRange") return "";
  const key = fieldOf(request, 1);
  // The second field of a put is its value.
  const end = method === "Put" ? undefined : fieldOf(request, 2);
  if (key === undefined) return "";
  return end === undefined ? ` of ${quoted(key)}` : ` from ${quoted(key)} to ${quoted(end)}`;
}

function firstKeysOf(txn: Uint8Array | undefined): string {
  const operation = fieldOf(txn, 2) ?? fieldOf(txn, 3);
  for (const [at, method] of ["Range", "Put", "DeleteRange"].entries()) {
    const inner = fieldOf(operation, at + 1);
    if (inner !== undefined) return ` starting with ${method}${keysOf(method, inner)}`;
  }
  return "";
}

/** Does not decode the whole message, because a slow request is often a huge one. */
function fieldOf(message: Uint8Array | undefined, wanted: number): Uint8Array | undefined {
  if (message === undefined) return undefined;
  const reader = new BinaryReader(message);
  try {
    for (let left = SEARCHED_FIELDS_MAX; left > 0 && reader.pos < reader.len; left--) {
      const [number, type] = reader.tag();
      if (number === wanted && type === WireType.LengthDelimited) return reader.bytes();
      reader.skip(type);
    }
  } catch {
    // An invalid request is logged without its keys.
  }
  return undefined;
}

function quoted(key: Uint8Array): string {
  const text = JSON.stringify(Buffer.from(key.subarray(0, LOGGED_KEY_BYTES_MAX)).toString());
  return key.length > LOGGED_KEY_BYTES_MAX ? `${text}…` : text;
}
