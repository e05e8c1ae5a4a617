/** Recognizes people who come back to a store, and tells admins who has asked for that (people.md §5). */
import type { Store } from "@lattice/kernel";
import {
  advice,
  bytesKey,
  coded,
  equalBytes,
  reason,
  toHex,
  type Clock,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { KeyKind, remainingRole, Role, type SystemState } from "@lattice/systemstore";
import { ASKS_BACK_MS } from "../../../limits.ts";
import { recoveryKeysWith, recoveryOf } from "../people/boxes.ts";
import { hasGoneAlone } from "../people/has-gone-alone.ts";

interface Request {
  readonly key: PubKey;
  readonly atMs: number;
  /** A further grant answers the request, even if it is revoked again. */
  readonly grantCount: number;
}

/** The requests that this node has refused since its start, one for each person. */
export class Returners {
  readonly #clock: Clock;
  readonly #requests = new WeakMap<Store, Map<string, Request>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  note(root: Store, key: PubKey): void {
    const requests = this.#requests.get(root) ?? new Map<string, Request>();
    const request = { key, atMs: this.#clock.now(), grantCount: grantCountOf(root.system, key) };
    this.#requests.set(root, requests.set(bytesKey(root.system.personOf(key)), request));
  }

  findings(root: Store): Reason[] {
    const requests = this.#requests.get(root);
    if (requests === undefined || !root.roster.can(root.author, "admin")) return [];
    const { system } = root;
    return [...requests.values()].flatMap(({ key, atMs, grantCount }) => {
      const isOpen = system.isFormerMember(key) && grantCountOf(system, key) === grantCount;
      if (!isOpen || this.#clock.now() - atMs >= ASKS_BACK_MS) return [];
      const member = system.personName(key) || shortForm(key);
      const text = reason`somebody asks to come back as the former member ${member}: if you agree, ${advice("readmit", "readmit it", toHex(key))}`;
      return coded("member-asks-back", { member }, text);
    });
  }
}

/** The recovery key with this tag that a readmission of its person would bring back. Anybody can copy a tag, so it proves nothing. */
export function formerPhraseWith(system: SystemState, tag: Uint8Array): PubKey | undefined {
  if (recoveryKeysWith(system, tag).length > 0) return undefined;
  return system.allKeys().find((key) => {
    const isFormer = system.kindOf(key) === KeyKind.RECOVERY && system.isFormerMember(key);
    const recovery = isFormer && grantCountOf(system, key) > 0 ? recoveryOf(system, key) : undefined;
    return (
      recovery &&
      equalBytes(recovery.tag, tag) &&
      !hasGoneAlone(system, key) &&
      system.devicesOf(key).length === 0
    );
  });
}

/** The id of the grant that has last brought the key back after it was out. */
export function readmissionOf(system: SystemState, key: PubKey): Uint8Array | undefined {
  const terms = system.standingOf(key)?.terms ?? [];
  return terms.findLast(
    ({ isReturn }, at) =>
      isReturn && at > 0 && terms.slice(0, at).every((term) => remainingRole(term) === Role.UNSPECIFIED),
  )?.id;
}

function grantCountOf(system: SystemState, key: PubKey): number {
  return system.standingOf(key)?.terms.length ?? 0;
}
