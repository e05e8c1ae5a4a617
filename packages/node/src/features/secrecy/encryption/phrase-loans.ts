/**
 * Lends the recovery keys of a phrase to a root's cipher (encryption.md §2). Service.
 *
 * A loan lasts a few minutes, because this copy may be outdated, so that later keys come with its next syncs.
 */
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import { recipientOf, type Recipient, type RootCipher } from "@lattice/keyring";
import { equalBytes, type Clock } from "@lattice/model";
import { KeyKind } from "@lattice/systemstore";
import { PHRASE_LOAN_MS } from "../../../limits.ts";
import { boxTag, recoveryOf } from "../../membership/people/recovery-keys.ts";
import { keysOfPhrase, seedInBox } from "../../membership/people/phrase/phrase.ts";

export interface PhraseLoansOptions {
  readonly clock: Clock;
  /** Returns the phrase, and those of earlier accounts that it opens. */
  readonly withFormerPhrases: (phrase: string) => string[];
}

export class PhraseLoans {
  readonly #options: PhraseLoansOptions;
  /** Each function ends one loan. */
  readonly #loans = new WeakMap<Store, Set<() => void>>();

  constructor(options: PhraseLoansOptions) {
    this.#options = options;
  }

  /** Returns false if the phrase opens no recovery key of this root. */
  begin(root: Store, phrase: string): boolean {
    const recipients = this.#options.withFormerPhrases(phrase).flatMap((each) => recipientsOf(root, each));
    for (const recipient of recipients) this.#lend(root, recipient);
    return recipients.length > 0;
  }

  end(root: Store): void {
    for (const end of this.#loans.get(root) ?? []) end();
  }

  #lend(root: Store, recipient: Recipient): void {
    const loans = this.#loans.get(root) ?? new Set();
    const giveBack = (cipherOf(root) as RootCipher).borrow(recipient);
    const end = (): void => {
      cancel();
      loans.delete(end);
      try {
        giveBack();
      } catch {
        // The loan has ended, but a closed root cannot be read a last time.
      }
    };
    const cancel = this.#options.clock.after(PHRASE_LOAN_MS, end);
    this.#loans.set(root, loans.add(end));
  }
}

/**
 * Every recovery key counts. A circle may have a key that no device has passed on since the phrase was replaced, or
 * since its person was merged into another.
 */
function recipientsOf({ system, genesisHash }: Store, phrase: string): Recipient[] {
  const keys = keysOfPhrase(phrase);
  const tag = boxTag(keys.publicKey, genesisHash);
  const recoveryKeys = system.allKeys().filter((key) => system.kindOf(key) === KeyKind.RECOVERY);
  return recoveryKeys.flatMap((key) => {
    const box = recoveryOf(system, key);
    // The tag spares a large team one decryption for each of its people.
    const seed = box && equalBytes(box.tag, tag) ? seedInBox(keys, box.sealed, genesisHash) : undefined;
    return seed === undefined ? [] : recipientOf(seed);
  });
}
