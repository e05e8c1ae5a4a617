/**
 * Implements the methods of `StoreService` that create a store. A new root is a team, which the account founds if the
 * caller acts for a person. A program has nobody to keep a phrase, so its roots stay outside.
 */
import { cipherOf } from "@lattice/kernel/internal";
import type { Node } from "@lattice/node";
import type { StoreServiceClient } from "@lattice/proto";
import type { Handlers } from "@lattice/rpc";
import { openData } from "../teams/resolve-team.ts";
import { toStore } from "./store-message.ts";

const ONLY_DATA = "the copy has the team's data, but not its child stores: copy each by its name";

export function creationHandlers(node: Node): Pick<Handlers<StoreServiceClient>, "create" | "copy"> {
  return {
    create: async ({ name, type, parent, windowMs, encrypt, inAccount }) => {
      const wanted = { name, type, isEncrypted: encrypt === true };
      // `createStore` refuses a root with a window.
      const isRoot = parent === "" && windowMs === undefined;
      if (isRoot && inAccount !== true && node.hasAccount) (await node.account()).assertNameIsFree(name);
      const entry =
        isRoot && inAccount === true
          ? await (await node.account()).createRoot(wanted)
          : await node.createStore({
              ...wanted,
              parent: parent === "" ? undefined : node.open(parent),
              windowMs: windowMs === undefined ? undefined : Number(windowMs),
            });
      return { ...toStore(node, entry), warnings: node.nameClashes.of(entry) };
    },
    copy: async (
      { store, name, acceptIncomplete, parent = "", windowMs, encrypt, inAccount },
      { signal },
    ) => {
      const top = node.open(store);
      // A child has no members of its own, so a copy below another store takes only the data of a team. But data that
      // stays in a root can only be read in a copy of that root, which the team's warning asks for.
      const takesRoot = parent === "" || (node.open(parent) === top && node.hasImmovableData(top));
      const original = takesRoot ? top : openData(node, store);
      const hasOtherChildren = node.familyOf(top).open.length > node.familyOf(original).open.length + 1;
      const account =
        parent === "" && (inAccount === true || node.hasAccount) ? await node.account() : undefined;
      const founder = inAccount === true || account?.teams().includes(original) ? account : undefined;
      if (founder === undefined) account?.assertNameIsFree(name);
      const isEncrypted = encrypt === true || cipherOf(original) !== undefined;
      const root = { name, type: original.type.type, isEncrypted, original };
      const copy = await node.copyStore(original, {
        name,
        parent: parent === "" ? undefined : node.open(parent),
        windowMs: windowMs === undefined ? undefined : Number(windowMs),
        isEncrypted: encrypt,
        acceptIncomplete,
        signal,
        ...(founder && { found: (fill) => founder.createRoot({ ...root, fill }) }),
      });
      return {
        ...toStore(node, copy),
        warnings: [...copy.warnings, ...(hasOtherChildren ? [ONLY_DATA] : [])],
      };
    },
  };
}
