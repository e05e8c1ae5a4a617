/**
 * Adds writes to the cuts of a root store (weaver.md §7). Core.
 *
 * A revoker cuts what it has not seen, also writes that it would have kept. From level 4 on, any admin can keep them later, with the
 * same op as in a child store. That brings back no system op, so it cannot change who is a member or an admin.
 */
import { bytesKey, defined } from "@lattice/model";
import { weaver } from "@lattice/proto";
import { agreedNow, TICKET_LEVEL, LEVEL_BASE } from "./agreed.ts";
import type { Ancestry } from "./ancestry.ts";
import type { SystemOpAt } from "./apply-op.ts";
import { parse, SCHEMA_KEY, type Rows } from "./rows.ts";
import { countsAsCut, distinct } from "./settle-cuts.ts";
import type { Standing } from "./standing.ts";

export class KeptWrites {
  readonly #standingOf: (member: Uint8Array) => Standing;
  readonly #ancestry: Ancestry;
  /** By the name of the revocation. */
  readonly #tips = new Map<string, Uint8Array[]>();

  constructor(standingOf: (member: Uint8Array) => Standing, ancestry: Ancestry) {
    this.#standingOf = standingOf;
    this.#ancestry = ancestry;
  }

  /** Returns whether the op is a cut that counts. `table` must have the ops before it. */
  take({ id, author, op: { op } }: SystemOpAt, table: Rows): boolean {
    if (op.oneofKind !== "cut") return false;
    const { raises } = parse(weaver.SchemaRow, defined(table.get(SCHEMA_KEY), "the genesis is folded first"));
    if (agreedNow(raises, LEVEL_BASE) < LEVEL_BASE + TICKET_LEVEL) return false;
    if (!countsAsCut({ ...op.cut, id }, this.#standingOf(author), this.#ancestry)) return false;
    const name = bytesKey(op.cut.revocation);
    this.#tips.set(name, distinct([...(this.#tips.get(name) ?? []), ...op.cut.tips]));
    return true;
  }

  /** With the tips that have been taken so far. */
  standingOf(member: Uint8Array): Standing {
    const standing = this.#standingOf(member);
    if (this.#tips.size === 0) return standing;
    const extend = (revocation: weaver.Revocation): weaver.Revocation => {
      const { cut, name } = revocation;
      return cut
        ? { ...revocation, cut: { ...cut, kept: this.#tips.get(bytesKey(name)) ?? [] } }
        : revocation;
    };
    const terms = standing.terms.map((term) => ({ ...term, revocations: term.revocations.map(extend) }));
    return { ...standing, terms };
  }
}
