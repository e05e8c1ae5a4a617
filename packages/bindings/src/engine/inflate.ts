/** The kernel's `#inflate` in a bare engine. Without a JIT, the library would take a third of each start. */
import { host } from "./host.ts";

export function inflateNatively(deflated: Uint8Array, bytesMax: number): Uint8Array | undefined {
  return host<Uint8Array | null>("inflate", deflated, bytesMax) ?? undefined;
}
