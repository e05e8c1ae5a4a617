/** Decides which `Redeem` ops count, while the members are settled. The rules must never change; see invites.ts. Core. */
import { bytesKey, compareBytes, isIdentityKey, type Hash, type IntentionId } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { verifyInviteProof } from "../invite-proof.ts";
import { mayWrite, Role } from "../roles.ts";

export class Redemptions {
  readonly #genesisHash: Hash;
  /** The invites that any writer can redeem, by the hash of their secret. */
  readonly #invites = new Map<string, { id: IntentionId; key: Uint8Array }>();

  constructor(genesisHash: Hash) {
    this.#genesisHash = genesisHash;
  }

  /** The invite's author must have been an admin. */
  noteInvite(id: IntentionId, { key, role, secretHash }: weaver.Invite): void {
    const hash = bytesKey(secretHash);
    if (key !== undefined && role <= Role.WRITER && !this.#invites.has(hash))
      this.#invites.set(hash, { id, key });
  }

  /** `role` is that of the op's author when it wrote the op. */
  counts(id: IntentionId, { member, secretHash, proof }: weaver.Redeem, role: Role): boolean {
    const invite = this.#invites.get(bytesKey(secretHash));
    if (invite === undefined || compareBytes(invite.id, id) > 0 || !isIdentityKey(member)) return false;
    return mayWrite(role) && verifyInviteProof(invite.key, proof, { genesisHash: this.#genesisHash, member });
  }
}
