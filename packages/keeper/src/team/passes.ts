import type { Store } from "@lattice/kernel";
import { passkeyBoxes } from "@lattice/node/internal/keeper";
import { passOf } from "../team-record.ts";

/** What a peer may show to have a closed team opened. Former members are among them, because they must learn of their removal, and may appeal. */
export function passesOf(root: Store): string[] {
  const { system } = root;
  const tags = Iterator.from(system.opsOf(({ hasBox }) => hasBox)).flatMap(({ op: { op } }) =>
    op.oneofKind === "admit" && op.admit.box ? [op.admit.box.tag] : [],
  );
  const invites = system.invites().map(({ secretHash }) => secretHash);
  const ofPasskeys = passkeyBoxes(root).length > 0 ? [root.genesisHash] : [];
  return [...new Set([...system.allKeys(), ...invites, ...tags, ...ofPasskeys].map(passOf))];
}
