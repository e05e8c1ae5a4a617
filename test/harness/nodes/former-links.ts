/** Changes the links that an account has to its person's former accounts, as a thief or an older release would. */
import type { Store } from "../../../packages/kernel/src/index.ts";
import {
  AccountNotes,
  Dialler,
  keysOfPhrase,
  sealFormerPhrase,
} from "../../../packages/node/src/internal-people.ts";
import type { Random } from "../../../packages/model/src/index.ts";
import { decodeStoreLink, encodeStoreLink, type StoreLink } from "../../../packages/systemstore/src/index.ts";
import { vi, type MockInstance } from "vitest";

/** Notes another link for the former phrase: the given one, or else the noted one with other members. */
export async function forgeFormerLink(account: Store, forged: string | StoreLink["members"]): Promise<void> {
  const notes = new AccountNotes(account);
  const { formerPhrases } = notes.read();
  const { phraseKey } = formerPhrases[0]!;
  const honest = formerPhrases.find(({ link }) => link)?.link;
  const link =
    typeof forged === "string" ? forged : encodeStoreLink({ ...decodeStoreLink(honest!)!, members: forged });
  const formerPhrase = { phraseKey, sealed: new Uint8Array(0), link };
  await notes.write({ oneofKind: "formerPhrase", formerPhrase });
}

/** Notes words as those of a former phrase, although the person has never had them. */
export async function forgeFormerPhrase(account: Store, words: string, random: Random): Promise<void> {
  const notes = new AccountNotes(account);
  const sealed = sealFormerPhrase(words, notes.read().phraseKey!, random);
  const formerPhrase = { phraseKey: keysOfPhrase(words).publicKey, sealed };
  await notes.write({ oneofKind: "formerPhrase", formerPhrase });
}

/** Until the result is disposed of, a move notes no link, as in release 0.5. */
export function omitFormerLinks(): Disposable {
  const write = Reflect.get(AccountNotes.prototype, "write");
  const spy = vi.spyOn(AccountNotes.prototype, "write");
  spy.mockImplementation(async function (this: AccountNotes, note) {
    if (note.oneofKind === "formerPhrase" && note.formerPhrase.link !== undefined) return;
    await write.call(this, note);
  });
  return spy;
}

/** Each join dials at least once. */
export function spyOnJoins(): MockInstance {
  return vi.spyOn(Dialler.prototype, "openInvited");
}
