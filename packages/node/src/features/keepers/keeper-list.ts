/** The keepers that the log of an encrypted root names (encryption.md §6). */
import type { Store } from "@lattice/kernel";
import { isByAdmin, keySourceOf, type KeySource } from "@lattice/kernel/internal";
import { bytesKey, equalBytes, isIdentityKey, type PubKey } from "@lattice/model";
import { keepers, weaver } from "@lattice/proto";
import { ADDRESS_CHARS_MAX } from "@lattice/sync";
import { TOKEN_ADDRESSES_MAX } from "@lattice/systemstore";
import { KEEPERS_MAX } from "../../limits.ts";

export interface NamedKeeper {
  readonly identity: PubKey;
  readonly addresses: readonly string[];
}

type Change = NamedKeeper & { readonly isPresent: boolean };

export class KeeperList {
  readonly #root: Store;
  readonly #source: KeySource;
  /** By the id of each op of an unknown kind. Most are keys, which are large. */
  readonly #decoded = new Map<string, Change | undefined>();
  #read: { readonly version: number | undefined; readonly present: readonly NamedKeeper[] } | undefined;

  constructor(root: Store) {
    this.#root = root;
    this.#source = keySourceOf(root);
  }

  /** Whether the log has named this identity, but it is no keeper now. */
  isRemoved(key: PubKey): boolean {
    const isIt = (each: NamedKeeper | undefined): boolean => !!each && equalBytes(each.identity, key);
    return (
      !this.present().some(isIt) && !this.#root.roster.wasAdmitted(key) && this.#decoded.values().some(isIt)
    );
  }

  /** For each identity, the last op of an admin decides. */
  present(): readonly NamedKeeper[] {
    if (!this.#root.isOpen) return this.#read?.present ?? [];
    const version = this.#source.version();
    if (version !== undefined && version === this.#read?.version) return this.#read.present;
    const { system, roster } = this.#root;
    const named = new Map<string, NamedKeeper>();
    for (const at of system.ops()) {
      if (at.op.op.oneofKind !== undefined) continue;
      if (!this.#decoded.has(bytesKey(at.id))) this.#decoded.set(bytesKey(at.id), changeIn(at.op));
      const change = this.#decoded.get(bytesKey(at.id));
      if (change === undefined || !isByAdmin(this.#root, at)) continue;
      if (change.isPresent) named.set(bytesKey(change.identity), change);
      else named.delete(bytesKey(change.identity));
    }
    // Otherwise a removed member could get sessions again without a role.
    const present = [...named.values()].filter(({ identity }) => !roster.wasAdmitted(identity));
    this.#read = { version, present: present.slice(0, KEEPERS_MAX) };
    return this.#read.present;
  }
}

export function keeperOp({ identity, addresses, isPresent }: Change): weaver.SystemOp {
  const setKeeper = { identity, addresses: usable(addresses), isPresent };
  return { ...weaver.SystemOp.fromBinary(keepers.KeeperOp.toBinary({ setKeeper })), schema: 1 };
}

function changeIn(op: weaver.SystemOp): Change | undefined {
  try {
    const { identity, addresses, isPresent } = keepers.KeeperOp.fromBinary(
      weaver.SystemOp.toBinary(op),
    ).setKeeper!;
    if (!isIdentityKey(identity)) return undefined;
    return { identity: identity.slice() as PubKey, addresses: usable(addresses), isPresent };
  } catch {
    // It is an op of another kind, or malformed.
    return undefined;
  }
}

function usable(addresses: readonly string[]): string[] {
  return [...new Set(addresses)]
    .filter(({ length }) => length > 0 && length <= ADDRESS_CHARS_MAX)
    .slice(0, TOKEN_ADDRESSES_MAX);
}
