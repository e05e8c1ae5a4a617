/**
 * Creates a person's account on their first device (accounts.md).
 *
 * The phrase determines the account's first write, its *genesis*, and so which store the account is. The user can give
 * a phrase. Otherwise this device generates one, and keeps it as the *unsaved* phrase until the user has typed it back.
 * The phrase's public key, the *phrase key*, goes into the account and into each new team.
 */
import type { Store } from "@lattice/kernel";
import { advice, equalBytes } from "@lattice/model";
import { keyActor, mayBeNewer } from "../../people/actor.ts";
import { foundingSteps } from "../../people/enrolment.ts";
import { keysOfPhrase, newRecoveryKey } from "../../people/phrase/phrase.ts";
import { ACCOUNT_STORE_NAME, ACCOUNT_TYPE, accountSeed } from "../account-genesis.ts";
import type { OwnAccount } from "../own-account.ts";
import { needsExistingPhrase, OTHER_PHRASE, wrongPhrase } from "../phrase-errors.ts";
import { chooseAccount } from "./choose-account.ts";
import { removeEntry } from "./discard-account.ts";

/** The caller must be inside `own.inTurn`. */
export async function createUnlessPresent(own: OwnAccount, givenPhrase?: string): Promise<Store> {
  const { people } = own.ports;
  // A failed creation of a team discards its new account, unless this count shows that another call needs it.
  own.countRequest();
  // A copy that is not open must not be replaced. The calls below then throw the reason.
  const exists = own.root !== undefined || own.whyClosed !== undefined;
  if (exists) {
    if (givenPhrase !== undefined) own.phrase.assert(givenPhrase);
    return own.activeRootOrThrow();
  }

  // An unsaved phrase without a root remains from an attempt that has failed, and is used again.
  const phrase = givenPhrase ?? own.phrase.unsaved ?? (await people.newPhrase());
  const { publicKey } = keysOfPhrase(phrase);
  // One phrase must bring back everything, so the account gets the one that this node already uses for its stores.
  const { phraseKey = publicKey } = people;
  if (!equalBytes(phraseKey, publicKey)) {
    if (givenPhrase === undefined) throw needsExistingPhrase();
    throw wrongPhrase(mayBeNewer(OTHER_PHRASE, advice("save-account", "save the account with it")));
  }

  // A user who has typed the phrase has it elsewhere, so the device does not keep it.
  const unsavedPhrase = givenPhrase === undefined ? phrase : undefined;
  await chooseAccount(own, own.genesisOf(phrase).hash, unsavedPhrase);
  await people.usePhrase(phraseKey);
  return await createRoot(own, phrase);
}

async function createRoot(own: OwnAccount, phrase: string): Promise<Store> {
  const { factory, features, people, random, clock } = own.ports;
  const phraseKey = keysOfPhrase(phrase).publicKey;
  const genesis = own.genesisOf(phrase);
  // An unfinished join may have left a copy that has never admitted this node.
  if (own.entry !== undefined) await removeEntry(own, own.entry);

  // The recovery key signs the genesis, and then admits this device. As the oldest key, it can remove every device.
  const recovery = newRecoveryKey(phraseKey, random, accountSeed(phrase));
  // Keepers can read these first ops, so the names follow later, encrypted.
  const founder = { ...people.profile, name: "", personName: "", phraseKey };
  const admit = (root: Store): Promise<unknown> =>
    keyActor(root, recovery.signer, clock).write(foundingSteps(genesis.hash, recovery, founder));
  // A *draft* is a store that appears whole or not at all. So no crash leaves an account without the note that has
  // its phrase key.
  const root = await factory.draft(async (create) => {
    const wanted = { name: ACCOUNT_STORE_NAME, type: ACCOUNT_TYPE, parent: undefined, isEncrypted: true };
    const made = (await create({ ...wanted, founding: { genesis, admit } })).store!;
    await own.writeTo(made, { oneofKind: "phraseKey", phraseKey });
    await features.emit("onCreated", made);
    return made;
  });
  // Only now is the root no longer a draft, so that it may sync.
  await features.emit("onStoresChanged");
  return root;
}
