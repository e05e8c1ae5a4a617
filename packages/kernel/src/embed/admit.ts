/** Makes the author of another copy a member of a store, without an invite. It may have been removed before. */
import { checkArguments, idBytes, LatticeError, PUBKEY_BYTES, type PubKey } from "@lattice/model";
import { describeVoid, roleFromName, type Role } from "@lattice/systemstore";
import { assertAdmin } from "../driver/assert-admin.ts";
import type { Store } from "../driver/store.ts";
import { askHigherRole } from "./program-words.ts";

export type RoleName = "reader" | "writer" | "admin" | "owner";

/**
 * Lets an author use the store: `copy.author`, or its text. Resolves when this is on disk. Does nothing if the
 * author already has this role or a higher one. Throws `permission-denied` if this store's own author may not
 * admit others.
 *
 * The default role is `writer`, which cannot admit anybody. Make your own machines `owner`, so that any of them can
 * replace a lost one.
 */
export async function admit(
  store: Store,
  author: PubKey | string,
  options: { readonly role?: RoleName } = {},
): Promise<void> {
  checkArguments(
    "admit",
    [store, author, options],
    ["the store: object", "the author: any?", { role: "string?" }],
  );
  const { role = "writer" } = options;
  const member = idBytes("the author", author, PUBKEY_BYTES) as PubKey;
  const wanted = parseRole(role);
  if (store.parent !== undefined)
    throw new LatticeError(
      "failed-precondition",
      "a child store has the same members as its root: admit the author there",
    );
  if (store.roster.hasRole(member, wanted)) return;
  assertAdmin(store, "admit others", askHigherRole("admit"));
  const after = store.system.revocationsOf(member);
  const granted = {
    member,
    role: wanted,
    secretHash: new Uint8Array(0),
    name: "",
    ...(after && { after }),
  };
  const { id } = await store.submitSystem({ oneofKind: "admit", admit: granted });
  if (!store.roster.hasRole(member, wanted))
    throw new LatticeError("permission-denied", describeVoid(store.system.voidReason(id) ?? ""));
}

/** Throws `invalid-argument` if no role has this name. */
export function parseRole(name: string): Role {
  const role = roleFromName(name);
  if (role !== undefined) return role;
  throw new LatticeError(
    "invalid-argument",
    `there is no role "${name}": use reader, writer, admin or owner`,
  );
}
