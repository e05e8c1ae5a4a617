/** The devices that hold keys, the keeper of their vault, and what the checks must remember. */
import { createGenesis, type Offered } from "@lattice/kernel";
import {
  isAboutMembers,
  recipientOf,
  RootCipher,
  wrap,
  type Recipient,
  type StoreKey,
} from "@lattice/keyring";
import { kvstore } from "@lattice/kvstore";
import { bytesKey, HybridClock, sha256, type Hash, type IntentionId, type PubKey } from "@lattice/model";
import { keyInviteId, KeyKind, Role } from "@lattice/systemstore";
import type { Cast, Key, Turn } from "../people/cast.ts";
import { Chronicle, type Write } from "../people/chronicle.ts";
import type { Site } from "../people/site.ts";
import { seedOfName } from "../prune/crew.ts";
import { Violation } from "../violation.ts";
import { Holder } from "./holder.ts";
import { Landlord } from "./landlord.ts";

/** A key op of an honest device, and what that device knew. */
export interface HonestKey {
  readonly id: IntentionId;
  /** The ids of all keys that it held. */
  readonly held: readonly Uint8Array[];
  /** The identities that had a role. */
  readonly present: readonly Key[];
  readonly memberOps: ReadonlySet<string>;
}

/** More copies make a plan slow. */
const VAULTS_MAX = 3;
/** A plan has far fewer steps. */
const HONEST_KEYS_MAX = 300;
const recipients = new Map<string, Recipient>();

export const KEEPER: Recipient = recipientOf(seedOfName("keeper"));

export class Circle {
  readonly #turn: Turn;
  readonly #holders = new Map<Key, Holder>();
  readonly #wraps = new Map<string, Uint8Array>();
  readonly cast: Cast;
  readonly root: Hash;
  readonly genesis: Offered;
  readonly landlord: Landlord;
  /** Every write to the vault. The keeper hands out those that it holds as it likes. */
  readonly kept = new Chronicle();
  readonly honestKeys: HonestKey[] = [];
  readonly honestWrites: { readonly write: Write; readonly value: Uint8Array }[] = [];
  /** The keys that attackers have made, and whether their wraps are wrong. */
  readonly hostileKeys: { readonly key: StoreKey; readonly isWrong: boolean }[] = [];
  /** No node may give these an effect. */
  readonly forgeries: Write[] = [];

  constructor(turn: Turn) {
    const { cast, random } = turn;
    this.#turn = turn;
    this.cast = cast;
    this.root = sha256(cast.geneses.root.body);
    const type = new RootCipher({ self: KEEPER, random, write: () => Promise.resolve() }).typeOf(kvstore);
    const hlc = new HybridClock(cast.clock);
    this.genesis = createGenesis({ type, signer: cast.users()[0]!.signer(), hlc, random, parent: this.root });
    this.landlord = new Landlord(turn, type);
    cast.pause(1_000);
  }

  /** Notes a write to the vault, and offers it to the keeper. */
  keep(signed: Offered): Write {
    const write = this.kept.add(signed);
    this.landlord.offer(write);
    return write;
  }

  /** All devices make and check the same wraps. */
  readonly wrap = (key: StoreKey, identity: PubKey): Uint8Array => {
    const name = bytesKey(key.bytes) + bytesKey(key.id) + bytesKey(identity);
    if (!this.#wraps.has(name)) this.#wraps.set(name, wrap(key, identity));
    return this.#wraps.get(name)!;
  };

  holderOf(key: Key): Holder {
    if (!this.#holders.has(key)) {
      const onKeyWritten = (holder: Holder, id: IntentionId): void => this.#noteKey(holder, id);
      const options = { ...this.#turn, key, self: recipientFor(key), wrap: this.wrap, genesis: this.genesis };
      this.#holders.set(key, new Holder({ ...options, onKeyWritten }));
    }
    return this.#holders.get(key)!;
  }

  /** Also the stolen and the removed ones. */
  holders(): Holder[] {
    return [...this.#holders.values()];
  }

  users(): Holder[] {
    return this.cast.users().map((key) => this.holderOf(key));
  }

  /** The users that have a vault, or may open one. */
  usersWithVault(): Holder[] {
    const users = this.users();
    const open = users.filter(({ hasVault }) => hasVault);
    return open.length < VAULTS_MAX ? users : open;
  }

  /** An invite has no right to keys once its inviter has gone. */
  presentAt({ root: { system } }: Site): Key[] {
    const isWithdrawn = (key: PubKey): boolean =>
      system.kindOf(key) === KeyKind.INVITE && system.invite(keyInviteId(key))?.revoked !== false;
    return this.cast.keys.filter(
      ({ publicKey }) => system.roleNow(publicKey) !== Role.UNSPECIFIED && !isWithdrawn(publicKey),
    );
  }

  memberOpsAt({ root }: Site): Set<string> {
    return new Set([...root.system.ops()].flatMap(({ id, op }) => (isAboutMembers(op) ? bytesKey(id) : [])));
  }

  #noteKey({ key, site, cipher }: Holder, id: IntentionId): void {
    if (this.honestKeys.length >= HONEST_KEYS_MAX)
      throw new Violation("settling", `${key.name} goes on writing keys`);
    this.cast.tell(key, `writes a key at ${site.name}`);
    this.cast.trace.count("keys of honest devices");
    const held = cipher.keyring.all().map((each) => each.id);
    this.honestKeys.push({ id, held, present: this.presentAt(site), memberOps: this.memberOpsAt(site) });
  }
}

export function recipientFor({ id, seed }: Key): Recipient {
  if (!recipients.has(id)) recipients.set(id, recipientOf(seed()));
  return recipients.get(id)!;
}
