/**
 * Reaches the node of a device without an open store, for calls about the account or the device as a whole.
 *
 * A device runs its node only while somebody holds a *share* of it. Each handle of a store has one. These functions
 * take a share of their own, whose `calls` send requests to the node.
 */
import { keeping, type CalledType, type Calls, type Device, type Share } from "@lattice/handle";
import { rowsService } from "../rows-service.ts";

/**
 * The caller must close the share. A share names a store type that the node must know, and `rowsService` is the type of
 * tables.
 */
export function shareOf(device: Device, type: CalledType = rowsService): Share {
  return device.share(type);
}

/** Keeps the node of the device running for as long as `use` does. */
export async function withCalls<T>(
  device: Device,
  use: (calls: Calls, share: Share) => Promise<T>,
): Promise<T> {
  const share = shareOf(device);
  // `keeping` closes the share only if `use` fails. Together with the next line, it acts like `try` and `finally`,
  // which would do as well.
  const result = await keeping(share, () => use(share.calls, share));
  await share.close();
  return result;
}
