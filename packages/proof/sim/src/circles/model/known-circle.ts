import type { PubKey } from "@lattice/model";

export interface KnownCircle {
  /** As the timeline names it. */
  readonly label: string;
  readonly address: { readonly name: string } | { readonly people: PubKey[] };
  readonly id: Uint8Array;
}
