/** Lets the browser save a version of a key. */
import { toHex } from "@lattice/model/internal/bytes";
import { IS_INSPECTOR } from "../connection/inspector.ts";
import { lattice } from "../connection/lattice.ts";
import { bytesLine } from "../text/bytes-text.ts";
import type { StoreKey } from "./key-source.ts";

export async function download(
  id: string,
  { key, hash, file }: Pick<StoreKey, "key" | "hash" | "file">,
): Promise<void> {
  if (IS_INSPECTOR) throw new Error("the inspector has no downloads: read the value in the app");
  // The browser reports a failed download without the node's reason, so the first byte is read before it.
  if (file !== undefined) for await (const _ of lattice.store.readFile({ store: id, file, length: 1n }));
  const link = document.createElement("a");
  link.href = `/stores/${id}/keys/?key=${toHex(key)}&version=${toHex(hash)}`;
  link.download = bytesLine(key, Infinity).split("/").at(-1)?.replace(/^\.+$/, "") || "value";
  link.click();
}
