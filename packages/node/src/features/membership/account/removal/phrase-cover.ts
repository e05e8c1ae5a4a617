/**
 * Keeps the account's phrase in a team while a device is removed there.
 *
 * A recovery phrase *covers* a team while it has a *recovery key* there: a member key whose secret the phrase opens. If
 * the removed device has added that key, the key goes with it. The key must go, because a thief can add one that seems
 * to be the phrase's, and keep its secret. So this node adds a fresh key for the same phrase.
 */
import type { Store } from "@lattice/kernel";
import type { PubKey, Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { isMigrated } from "../../people/migration/assert-migrated.ts";
import type { RoleOutcome } from "../../members/role-steps.ts";
import { canRecoverWith, recoveryKeysFor } from "../../people/add-phrase.ts";
import type { OwnAccount } from "../own-account.ts";
import { removedPhraseIn } from "./removed-phrases.ts";

export class PhraseCover {
  readonly #own: OwnAccount;
  readonly #root: Store;
  /** The phrase's public key. Undefined if the phrase did not cover the team before the removal. */
  readonly #phraseKey: Uint8Array | undefined;
  readonly #recoveryKeys: readonly PubKey[];

  /** To be called before the removal. */
  constructor(own: OwnAccount, root: Store) {
    const { phraseKey } = own.notes;
    const wasCovered = phraseKey !== undefined && canRecoverWith(root, phraseKey);
    this.#own = own;
    this.#root = root;
    this.#phraseKey = wasCovered ? phraseKey : undefined;
    this.#recoveryKeys = wasCovered ? recoveryKeysFor(root, phraseKey) : [];
  }

  /**
   * Whether this removal takes the phrase along, as its warnings show. That the phrase is gone would not prove it,
   * because another device may have removed it on purpose.
   */
  isTakenBy({ warnings = [] }: RoleOutcome): boolean {
    return warnings.some((warning) => this.#isAboutPhrase(warning));
  }

  /** Drops the warning that the phrase goes, if it will be added again. */
  withoutWarning(outcome: RoleOutcome): RoleOutcome {
    // A team that still has the format of an earlier release takes no new recovery key, so the warning is true there.
    if (!isMigrated(this.#root)) return outcome;
    return { ...outcome, warnings: outcome.warnings?.filter((each) => !this.#isAboutPhrase(each)) ?? [] };
  }

  #isAboutPhrase(warning: Reason): boolean {
    return this.#recoveryKeys.some((key) => removedPhraseIn(warning) === shortForm(key));
  }

  /** Adds the phrase again if the removal has taken it. */
  async restore(): Promise<void> {
    const isGone = this.#phraseKey !== undefined && !canRecoverWith(this.#root, this.#phraseKey);
    if (isGone) await this.#own.ports.people.addPhraseTo(this.#root);
  }
}
