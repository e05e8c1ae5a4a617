/**
 * Replaces the user's recovery phrase in all their teams, as after the old one has leaked (people.md §4). Service.
 *
 * A phrase acts through one *recovery key* in each team's top store, its *root*. Messages say that it *covers* the
 * store while that key has a role. In each store, the new phrase gets a key first, and then the old keys end, so the
 * user is never without a phrase. A store in which that fails does not stop the others.
 *
 * Among the keys of one user (a *person*), a device can revoke only those that it *outranks*, which usually means
 * younger ones. An older recovery key must *step down*: give up its role with an op of its own, which needs the old
 * phrase.
 */
import { writeRevocation, type Store } from "@lattice/kernel";
import {
  advice,
  equalBytes,
  formatStoreId,
  LatticeError,
  reason,
  reasonOf,
  type Clock,
  type PubKey,
  type Random,
  type Reason,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { NONCE_BYTES, Role } from "@lattice/systemstore";
import { assertMigrated } from "./migration/assert-migrated.ts";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";
import { actorOf } from "./actor.ts";
import { systemStep } from "./key-chain.ts";
import { keysOfPhrase } from "./phrase/phrase.ts";
import type { People } from "./people.ts";
import { addPhrase, canRecoverWith, recoveryKeysFor, type PhraseAddition } from "./add-phrase.ts";
import { COPY_WITHOUT, askSeniorsAdvice } from "./rank/seniors.ts";

interface PhraseReplacementOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly catalog: StoreCatalog;
  readonly people: People;
}

interface OldPhrase {
  readonly phrase: string;
  /** Its public key. */
  readonly phraseKey: Uint8Array;
}

export class PhraseReplacement {
  readonly #options: PhraseReplacementOptions;

  constructor(options: PhraseReplacementOptions) {
    this.#options = options;
  }

  /** Makes `phrase` the only one of the person. Returns a line for each thing that is left to do. */
  async run({ phrase, oldPhrase }: { phrase: string; oldPhrase?: string | undefined }): Promise<Reason[]> {
    const { catalog, people } = this.#options;
    const { publicKey: phraseKey } = keysOfPhrase(phrase);
    const old = oldPhrase ? { phrase: oldPhrase, phraseKey: keysOfPhrase(oldPhrase).publicKey } : undefined;
    // This refuses a node that has an account, because the id of an account follows from its phrase.
    people.assertMayUse(phraseKey);
    const ownRoots = people.roots();
    if (old && !ownRoots.some((root) => canRecoverWith(root, old.phraseKey)))
      throw new LatticeError("permission-denied", "the old phrase covers none of this node's stores");
    people.assertUsableInSomeStore(phraseKey);

    // From now on, new stores get the new phrase, even if some of the present ones fail below.
    await people.usePhrase(phraseKey);

    const rootEntries = catalog.entries().filter(({ row }) => row.parentHash === undefined);
    const leftToDo: Reason[] = [];
    for (const entry of rootEntries) {
      const { store, problem } = entry;
      // An open store in which this node has no role is skipped. A store that is not open is reported with its
      // `problem`, because the node may have a role there.
      if (store !== undefined && !ownRoots.includes(store)) continue;
      const lines = store
        ? await this.#replaceIn(store, phraseKey, old).catch((error: unknown) => [
            reason`${stateAfterFailure(store, phraseKey)}: ${reasonOf(error)}`,
          ])
        : [reason`the new phrase may not cover it, and an old one may still work: ${problem}`];
      const name = catalog.nameOf(entry) || shortForm(formatStoreId(entry.row.id));
      leftToDo.push(...lines.map((line) => reason`store ${name}: ${line}`));
    }
    return leftToDo;
  }

  async #replaceIn(root: Store, phraseKey: Uint8Array, old: OldPhrase | undefined): Promise<Reason[]> {
    const { clock, random } = this.#options;
    assertMigrated(root);
    root.gate.assert("device-write");
    // The old phrase signs if it can, because only its own key can step down. Otherwise this node signs.
    const isOldUsable = old !== undefined && canRecoverWith(root, old.phraseKey);
    const actor = actorOf(root, isOldUsable ? old.phrase : undefined, clock);
    await addPhrase(root, { actor, phraseKey, random });
    const newKeys = recoveryKeysFor(root, phraseKey);
    const oldKeys = root.system
      .recoveryKeysOf(root.author)
      .filter((key) => !newKeys.some((each) => equalBytes(each, key)));
    return await retireKeys(root, oldKeys, { actor, random });
  }
}

/** Says how a replacement that has failed leaves the store. */
function stateAfterFailure(root: Store, phraseKey: Uint8Array): string {
  if (!root.isOpen || canRecoverWith(root, phraseKey)) return "it may keep an old phrase";
  const hasOld = root.system.recoveryKeyOf(root.author) !== undefined;
  return `the new phrase does not cover it${hasOld ? ", and the old one still works" : ""}`;
}

/** Ends recovery keys of this node's person, and returns what is left to do. `actor` is the old phrase or this node. */
export async function retireKeys(
  root: Store,
  oldKeys: readonly PubKey[],
  { actor, random }: Omit<PhraseAddition, "phraseKey">,
): Promise<Reason[]> {
  const { roster, author } = root;
  const leftToDo: Reason[] = [];
  for (const key of oldKeys) {
    const ending = { member: key, role: Role.UNSPECIFIED, nonce: random.bytes(NONCE_BYTES) };
    // A revocation is preferred, because it has a *cut*: it names the key's last writes that count. A step down has
    // none, so a backdated op would still count.
    if (roster.mayRevoke(author, key)) {
      // `isOfDevice` says that only this key goes, and stays out if its person is ever readmitted. A recovery key has
      // no role in child stores, so they need no cuts.
      await writeRevocation(root, { ...ending, children: [], isOfDevice: true });
    } else if (equalBytes(actor.key, key)) {
      // `signature` is only for a step down that another member writes on a key's behalf. Here the key writes its own.
      const stepDown = { ...ending, signature: new Uint8Array(0) };
      await actor.write([systemStep({ oneofKind: "stepDown", stepDown })]);
      // A node that outranks the key later adds the missing revocation, without being asked. But no key outranks the
      // one that has signed the *genesis*, the store's first write.
      if (equalBytes(key, root.history.genesis.intention.author))
        leftToDo.push(
          reason`the old phrase has created the store, so modified software can still use it: if it has leaked, ${advice("copy-store", "copy the store")}`,
        );
    } else {
      const name = shortForm(key);
      // This names another device or person that can revoke the key.
      const seniors = askSeniorsAdvice(root, [key]);
      const otherwise = seniors ? reason`${seniors} to remove it and keep your devices` : COPY_WITHOUT;
      leftToDo.push(
        reason`the old phrase ${name} still works, because it outranks this node: ${advice("give-old-phrase", "give it too")}, or ${otherwise}`,
      );
    }
  }
  return leftToDo;
}
