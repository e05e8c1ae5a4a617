/** Judges a request to take a root store. It changes nothing. */
import { parseGenesis, verifyGenesis, type Offered } from "@lattice/kernel";
import { splitTypeName } from "@lattice/kernel/internal";
import { counted, LatticeError, sha256, toHex, type PubKey } from "@lattice/model";
import type { keepers } from "@lattice/proto";
import { verifyGrant, type Grant } from "./grant.ts";
import type { Account } from "./registry.ts";

interface Judge {
  readonly identity: PubKey;
  readonly tokenKey: PubKey;
  readonly nowMs: number;
  /** That of the team whose guest the store becomes, or that of the sender if it is on the allow list. */
  readonly allowed: Grant | undefined;
}

/** Takes untrusted input. Throws the reason for the sender. */
export function judgeRequest(
  request: keepers.KeepRequest,
  judge: Judge,
): { id: string; genesis: Offered; grant: Grant } {
  const grant = request.grant.length > 0 ? verifyGrant(request, judge) : judge.allowed;
  if (grant === undefined)
    throw new LatticeError(
      "permission-denied",
      "this node is not on its allow list: ask the operator for a token",
    );
  const genesis = { body: request.genesisBody, signature: request.genesisSignature };
  const hash = sha256(genesis.body);
  const { parent, storeType } = parseGenesis(verifyGenesis(genesis, hash));
  if (parent.length > 0 || !splitTypeName(storeType).isEncrypted)
    throw new LatticeError("invalid-argument", "it takes only encrypted root stores");
  return { id: toHex(hash), genesis, grant };
}

/** Throws `resource-exhausted` unless the account can have one more team or guest. */
export function assertRoomForTeam({ grant, teamCount, usedBytes }: Account, { isGuest = false } = {}): void {
  const full = (what: string, besides = ""): LatticeError =>
    new LatticeError("resource-exhausted", `${what}: ask the operator for a larger token${besides}`);
  // The count includes teams on trial, also those of other processes. Each is dropped when it has been idle.
  if (!isGuest && teamCount >= grant.teamCountMax)
    throw full(
      `the customer may have ${counted(grant.teamCountMax, "team")}`,
      ", or if an earlier attempt was interrupted, try again in a few minutes",
    );
  if (usedBytes >= grant.quotaBytes) throw full("the quota of the customer is full");
}
