/** Replaces the recovery phrase of this node's person (people.md §4). Service. */
import { writeRevocation, type Store } from "@lattice/kernel";
import {
  advice,
  equalBytes,
  LatticeError,
  reason,
  reasonOf,
  type Clock,
  type Random,
  type Reason,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { NONCE_BYTES, Role } from "@lattice/systemstore";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";
import { actorOf } from "./actor.ts";
import { systemStep } from "./key-chain.ts";
import { keysOfPhrase } from "./phrase/phrase.ts";
import type { People } from "./people.ts";
import { addPhrase, isCovered, recoveryKeysFor, UPGRADE, type Adding } from "./phrases.ts";

interface PhraseReplacementOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly catalog: StoreCatalog;
  readonly people: People;
}

export class PhraseReplacement {
  readonly #options: PhraseReplacementOptions;

  constructor(options: PhraseReplacementOptions) {
    this.#options = options;
  }

  /** Makes this the only phrase of the person in all its stores. The old one is needed wherever it outranks this node. Returns what is left to do. */
  async run({ phrase, oldPhrase }: { phrase: string; oldPhrase?: string | undefined }): Promise<Reason[]> {
    const { catalog, clock, random, people } = this.#options;
    const { publicKey: phraseKey } = keysOfPhrase(phrase);
    const old = oldPhrase && keysOfPhrase(oldPhrase);
    people.assertMayUse(phraseKey);
    const roots = people.roots();
    if (old && !roots.some((root) => isCovered(root, old.publicKey)))
      throw new LatticeError("permission-denied", "the old phrase covers none of this node's stores");
    await people.usePhrase(phraseKey);
    const replaceIn = async (root: Store): Promise<Reason[]> => {
      if (!root.system.hasTickets())
        return isCovered(root, phraseKey) ? [] : [reason`it keeps its phrase, if it has one: ${UPGRADE}`];
      root.gate.assert("device-write");
      const actor = actorOf(root, old && isCovered(root, old.publicKey) ? oldPhrase : undefined, clock);
      await addPhrase(root, { actor, phraseKey, random });
      return await retirePhrases(root, { actor, phraseKey, random });
    };
    const kept = (why: Reason): Reason[] => [reason`it may keep the old phrase: ${why}`];
    const open: Reason[] = [];
    for (const entry of catalog.entries().filter(({ row }) => row.parentHash === undefined)) {
      const { store, problem } = entry;
      if (store !== undefined && !roots.includes(store)) continue;
      const lines = store
        ? await replaceIn(store).catch((error: unknown) => kept(reasonOf(error)))
        : kept(problem);
      open.push(...lines.map((line) => reason`store ${catalog.nameOf(entry)}: ${line}`));
    }
    return open;
  }
}

/** Ends the other phrases of this node's person. `actor` is the old phrase, if that was given. Returns what is left to do. */
async function retirePhrases(root: Store, { actor, phraseKey, random }: Adding): Promise<Reason[]> {
  const { system, roster, author } = root;
  const kept = recoveryKeysFor(root, phraseKey);
  const open: Reason[] = [];
  for (const key of system
    .recoveryKeysOf(author)
    .filter((each) => !kept.some((own) => equalBytes(own, each)))) {
    const name = shortForm(key);
    const nonce = random.bytes(NONCE_BYTES);
    if (roster.mayRevoke(author, key))
      await writeRevocation(root, {
        member: key,
        role: Role.UNSPECIFIED,
        nonce,
        children: [],
        isOfDevice: true,
      });
    else if (!equalBytes(actor.key, key))
      open.push(
        reason`the old phrase ${name} still works, because it outranks this node: ${advice("give-old-phrase", "give it too")}, or let an admin ${advice("remove-device", "remove it", name)} and keep your devices`,
      );
    else {
      const stepDown = { member: key, role: Role.UNSPECIFIED, nonce, signature: new Uint8Array(0) };
      await actor.write([systemStep({ oneofKind: "stepDown", stepDown })]);
      if (equalBytes(key, root.history.genesis.intention.author))
        open.push(
          reason`the old phrase has created the store, so modified software can still use it: if it has leaked, ${advice("copy-store", "copy the store")}`,
        );
    }
  }
  return open;
}
