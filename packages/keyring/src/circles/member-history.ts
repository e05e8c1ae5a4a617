/** Finds the ops about members on which the roles of some keys depend (circles.md §3). Core. */
import { bytesKey, compareBytes, type IntentionId, type PubKey } from "@lattice/model";
import type { SystemOpAt } from "@lattice/systemstore";

export class MemberHistory {
  /** By the key that they name. */
  readonly #ops = new Map<string, SystemOpAt[]>();
  /** By person. */
  readonly #claimedKeys = new Map<string, PubKey[]>();
  /** By their `bytesKey`. */
  readonly #revokedKeys = new Map<string, PubKey>();
  /** The `bytesKey` of each key that was ever an owner. */
  readonly #owners: ReadonlySet<string>;

  constructor(memberOps: readonly SystemOpAt[], owners: readonly PubKey[]) {
    this.#owners = new Set(owners.map(bytesKey));
    for (const at of memberOps) {
      const named = keyNamedBy(at);
      if (named === undefined) continue;
      append(this.#ops, named, at);
      const { op } = at.op;
      const person = op.oneofKind === "admit" ? op.admit.consent?.person : undefined;
      if (person !== undefined) append(this.#claimedKeys, person, named);
      if (op.oneofKind === "revoke" || op.oneofKind === "stepDown")
        this.#revokedKeys.set(bytesKey(named), named);
    }
  }

  /** Each key that an op removes or gives a lower role, even a void one. */
  revokedKeys(): PubKey[] {
    return [...this.#revokedKeys.values()];
  }

  /** The person's first key, and each key that an admission says is theirs, even a void one. A key may be listed twice. */
  claimedKeysOf(person: PubKey): readonly PubKey[] {
    return [person, ...(this.#claimedKeys.get(bytesKey(person)) ?? [])];
  }

  /**
   * The ids of the ops that name one of the keys, or the author of such an op, and so on, in order. The authors matter
   * because cutting one undoes a removal, and cutting whoever did that brings it back.
   */
  idsBehind(keys: readonly PubKey[]): IntentionId[] {
    const names = new Set(keys.map(bytesKey));
    const ids: IntentionId[] = [];
    // The loop also visits the names that it adds.
    for (const name of names)
      for (const { id, author, op } of this.#ops.get(name) ?? []) {
        ids.push(id);
        names.add(bytesKey(author));
        // The step down of the last owner is void, so it depends on all others.
        const isOwnersStepDown = op.op.oneofKind === "stepDown" && this.#owners.has(name);
        if (isOwnersStepDown) for (const owner of this.#owners) names.add(owner);
      }
    return ids.sort(compareBytes);
  }
}

function keyNamedBy({ author, op: { op } }: SystemOpAt): PubKey | undefined {
  switch (op.oneofKind) {
    case "admit":
      return op.admit.member as PubKey;
    case "revoke":
      return op.revoke.member as PubKey;
    case "redeem":
      return op.redeem.member as PubKey;
    case "stepDown":
      return op.stepDown.member.length > 0 ? (op.stepDown.member as PubKey) : author;
    default:
      return undefined;
  }
}

function append<Item>(lists: Map<string, Item[]>, key: Uint8Array, item: Item): void {
  const name = bytesKey(key);
  if (!lists.has(name)) lists.set(name, []);
  lists.get(name)!.push(item);
}
