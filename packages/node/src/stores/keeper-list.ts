/**
 * Reads from the log of an encrypted root which keepers its team has (encryption.md §6). A keeper stores the
 * team's data but has no role, so it is not in the roster.
 *
 * An admin adds or removes a keeper with a system op of a kind that the system table ignores. This class finds and
 * decodes those ops, and reads them again whenever the system ops change. An op counts only if an admin has
 * written it and no revocation has cut it.
 */
import type { Store } from "@lattice/kernel";
import { decodeMessage, isByAdmin, keySourceOf, type KeySource } from "@lattice/kernel/internal";
import {
  bytesFromKey,
  bytesKey,
  equalBytes,
  isIdentityKey,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { keepers, weaver } from "@lattice/proto";
import { ADDRESS_CHARS_MAX } from "@lattice/sync";
import { TOKEN_ADDRESSES_MAX } from "@lattice/systemstore";
import { KEEPERS_MAX } from "../limits.ts";

export interface NamedKeeper {
  readonly identity: PubKey;
  readonly addresses: readonly string[];
}

type Change = NamedKeeper & { readonly isPresent: boolean };
/** `addedId` names the op that has added the keeper. It stays the same when only the addresses change. */
type Added = NamedKeeper & { readonly addedId: IntentionId };

/** What the system ops of one version say. The maps are by the `bytesKey` of an identity. */
interface Read {
  readonly version: number | undefined;
  readonly named: ReadonlyMap<string, Added>;
  /** Each identity that an op has ever named: `true` if one of those ops counts, and otherwise the author of the last one. */
  readonly ever: ReadonlyMap<string, true | PubKey>;
  readonly present: readonly Added[];
  readonly changeId?: IntentionId | undefined;
}

export class KeeperList {
  readonly #root: Store;
  readonly #source: KeySource;
  /** A cache, by the id of each op of an unknown kind. Most such ops hold encryption keys, and are slow to decode. */
  readonly #decoded = new Map<string, Change | undefined>();
  #read: Read | undefined;

  constructor(root: Store) {
    this.#root = root;
    this.#source = keySourceOf(root);
  }

  /** The same array until the system ops change. An identity that has a role is a member instead. */
  present(): readonly NamedKeeper[] {
    return this.#catchUp().present;
  }

  /** The ids of the ops that have added the other present keepers. */
  additionsBesides(keeper: PubKey): IntentionId[] {
    return this.#catchUp().present.flatMap(({ identity, addedId }) =>
      equalBytes(identity, keeper) ? [] : [addedId],
    );
  }

  /** The id of the last op that counts. */
  changeId(): IntentionId | undefined {
    return this.#catchUp().changeId;
  }

  /** Whether the last op that counts for this identity has added it. */
  isNamed(key: PubKey): boolean {
    return this.#catchUp().named.has(bytesKey(key));
  }

  /** The present and the former keepers. */
  everNamed(): PubKey[] {
    return Array.from(this.#catchUp().ever.keys(), (name) => bytesFromKey(name) as PubKey);
  }

  /** Whether an op has named this identity, but it is no keeper now. */
  isFormer(key: PubKey): boolean {
    return (
      this.#catchUp().ever.has(bytesKey(key)) && !this.isNamed(key) && !this.#root.roster.can(key, "read")
    );
  }

  /** Whether no op of an admin has ever named it, so that only a revocation can have ended it. */
  isCut(key: PubKey): boolean {
    return (this.#catchUp().ever.get(bytesKey(key)) ?? true) !== true;
  }

  /** The identities whose every addition a revocation has cut, with the time at which the latest revocation of its author has arrived. */
  cut(): { identity: PubKey; arrivedMs: number }[] {
    const { system, history } = this.#root;
    return [...this.#catchUp().ever].flatMap(([name, author]) => {
      const change =
        author !== true && system.isFormerMember(author) ? system.lastChangeOf(author) : undefined;
      const arrivedMs = change && history.local.get(change.id)?.wallMs;
      return arrivedMs === undefined ? [] : { identity: bytesFromKey(name) as PubKey, arrivedMs };
    });
  }

  #catchUp(): Read {
    if (!this.#root.isOpen)
      return this.#read ?? { version: undefined, named: new Map(), ever: new Map(), present: [] };
    const version = this.#source.version();
    if (version !== undefined && version === this.#read?.version) return this.#read;
    const { system, roster } = this.#root;
    const named = new Map<string, Added>();
    const ever = new Map<string, true | PubKey>();
    let changeId: IntentionId | undefined;
    for (const at of system.opsOf("unknown")) {
      if (!this.#decoded.has(bytesKey(at.id))) this.#decoded.set(bytesKey(at.id), changeIn(at.op));
      const change = this.#decoded.get(bytesKey(at.id));
      if (change === undefined) continue;
      const name = bytesKey(change.identity);
      const counts = isByAdmin(this.#root, at);
      ever.set(name, counts || ever.get(name) === true || (at.author.slice() as PubKey));
      if (counts) changeId = at.id.slice() as IntentionId;
      if (counts && change.isPresent)
        named.set(name, Object.assign(change, { addedId: named.get(name)?.addedId ?? changeId! }));
      else if (counts) named.delete(name);
    }
    const present = [...named.values()].filter(({ identity }) => !roster.can(identity, "read"));
    this.#read = { version, named, ever, changeId, present: present.slice(0, KEEPERS_MAX) };
    return this.#read;
  }
}

export function keeperOp({ identity, addresses, isPresent }: Change): weaver.SystemOp {
  const setKeeper = { identity, addresses: usable(addresses), isPresent };
  return { ...weaver.SystemOp.fromBinary(keepers.KeeperOp.toBinary({ setKeeper })), schema: 1 };
}

export function isKeeperOp(op: weaver.SystemOp): boolean {
  return op.op.oneofKind === undefined && changeIn(op) !== undefined;
}

function changeIn(op: weaver.SystemOp): Change | undefined {
  const change = decodeMessage(keepers.KeeperOp, weaver.SystemOp.toBinary(op))?.setKeeper;
  if (change === undefined || !isIdentityKey(change.identity)) return undefined;
  const { identity, addresses, isPresent } = change;
  return { identity: identity.slice() as PubKey, addresses: usable(addresses), isPresent };
}

function usable(addresses: readonly string[]): string[] {
  return [...new Set(addresses)]
    .filter(({ length }) => length > 0 && length <= ADDRESS_CHARS_MAX)
    .slice(0, TOKEN_ADDRESSES_MAX);
}
