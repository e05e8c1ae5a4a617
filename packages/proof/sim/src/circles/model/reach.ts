/** Finds the keys that the holder of a seed can get out of some notes, with any software. */
import { recipientOf, StoreKey, keyIdIn, HeldKeys, type Recipient } from "@lattice/keyring";
import { toHex, type Hash } from "@lattice/model";
import { keysOfPhrase, seedInBox } from "@lattice/node/internal/people";
import { decodeInviteToken, inviteSeed } from "@lattice/systemstore";
import type { User } from "../../life/person.ts";
import type { CircleTeam } from "../circle-team.ts";
import type { SealedValue } from "./chronicle.ts";
import { scopeOf, valueOrigin } from "./formats.ts";
import type { KnownOp } from "./standpoint.ts";

/** A device, a recovery key or an invite. */
export interface Identity {
  readonly label: string;
  /** In hex. */
  readonly key: string;
  readonly recipient: Recipient;
  readonly user?: User;
  /** Set for a recovery key. */
  readonly phrase?: string;
}

/** All that there have ever been. */
export function identitiesOf(team: CircleTeam): Identity[] {
  const devices = [...team.people, ...team.discarded].map(({ name, user, machine }) => ({
    ...identityOf(name, machine.seed!),
    user,
  }));
  const invites = team.tokens.map((token) =>
    identityOf("an invite", inviteSeed(decodeInviteToken(token).secret)),
  );
  return [...devices, ...recoveryKeysOf(team), ...invites];
}

function recoveryKeysOf({ phrases, chronicle }: CircleTeam): Identity[] {
  const boxes = [...chronicle.ops.values()].flatMap(({ op: { op } }) =>
    op.oneofKind === "admit" && op.admit.box !== undefined ? [op.admit.box.sealed] : [],
  );
  const opened = (user: User, phrase: string): Identity[] => {
    const keys = keysOfPhrase(phrase);
    const seeds = boxes.map((box) => seedInBox(keys, box, chronicle.root.genesisHash));
    return seeds.flatMap((seed) =>
      seed ? { ...identityOf(`a phrase of ${user.name}`, seed), user, phrase } : [],
    );
  };
  return [...phrases].flatMap(([user, all]) => [...all].flatMap((phrase) => opened(user, phrase)));
}

function identityOf(label: string, seed: Uint8Array): Identity {
  const recipient = recipientOf(seed);
  return { label, key: toHex(recipient.identity), recipient };
}

interface Sources {
  readonly notes: readonly KnownOp[];
  /** The keys that the holder's modified app has made. Its honest node does not know them. */
  readonly made?: readonly Uint8Array[] | undefined;
}

export class Reach {
  readonly #held: HeldKeys[];

  /** An attacker also tries each note as if circles had no scopes. */
  constructor(team: CircleTeam, { recipient }: Identity, { notes, made = [] }: Sources) {
    const { genesisHash } = team.chronicle.root;
    const heldIn = (scope: Hash, ops: readonly KnownOp[]): HeldKeys => {
      const held = new HeldKeys(scope, [recipient]);
      for (const { id, author, note } of ops.toReversed())
        if (note?.oneofKind === "key")
          held.add({
            opId: id,
            author,
            keyId: note.key.id,
            basis: note.key.basis,
            cutoffMs: undefined,
            read: () => note.key,
          });
      for (const bytes of made) held.hold(new StoreKey(bytes, scope));
      return held;
    };
    const scopes = [...team.circles.map((circle) => scopeOf(genesisHash, circle)), genesisHash];
    const byCircle = team.circles.map((circle) => notes.filter((op) => op.circle === circle));
    this.#held = scopes.map((scope, at) => heldIn(scope, byCircle[at] ?? notes));
  }

  keyWith(id: Uint8Array): StoreKey | undefined {
    return this.#held.map((held) => held.get(id)).find((key) => key !== undefined);
  }

  /** Returns the plain JSON. */
  open(value: SealedValue): string | undefined {
    const key = this.keyWith(keyIdIn(value.sealed)!);
    const plain =
      key?.open(value.sealed, valueOrigin(value, value.author.machine.key)) ??
      key?.open(value.sealed, valueOrigin(value));
    return plain && new TextDecoder().decode(plain);
  }
}
