import { equalBytes, type PubKey } from "@lattice/model";
import type { MadeInvite } from "@lattice/node";
import type { daemon } from "@lattice/proto";

const REACH_NAMES = { machine: "machine", private: "network", public: "internet" } as const;

export function toInviteReply(
  { token, expiresMs, secretHash, scope, helpers }: MadeInvite,
  keepers: readonly PubKey[],
): daemon.InviteReply {
  const hasKeeper = helpers.some(
    ({ peer, canAdmit }) => canAdmit && keepers.some((key) => equalBytes(key, peer)),
  );
  return {
    token,
    expiresMs: BigInt(expiresMs),
    invite: secretHash,
    local: scope === "private",
    ...(scope && { reach: REACH_NAMES[scope] }),
    ...(hasKeeper && { throughKeeper: true }),
  };
}
