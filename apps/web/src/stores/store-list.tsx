/** The tree of stores, each with its state in a few words. One call of the node covers them all. */
import type { ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import type { FreshAttention } from "../home/use-fresh-attention.ts";
import { UserText } from "../parts/user-text.tsx";
import { Link } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { countOf } from "../text/numbers.ts";
import { shownText } from "../text/shown-text.ts";
import { kindOf } from "./store-kinds.ts";
import { listTitle } from "./store-nouns.ts";
import { storeTitle, storeTree, type StoreBranch } from "./store-tree.ts";
import "./stores.css";

interface StoreListProps {
  readonly stores: readonly daemon.Store[];
  readonly fresh: FreshAttention;
  readonly countMax?: number;
}

export function StoreList({ stores, fresh, countMax }: StoreListProps): ReactNode {
  const stateOf = statesOf(fresh);
  let root = "";
  return (
    <ul className="rows" aria-label={listTitle(stores)}>
      {storeTree(stores)
        .slice(0, countMax)
        .map((branch) => {
          const { store, id, depth } = branch;
          if (depth === 0) root = id;
          const state = stateOf(branch, root);
          return (
            <li key={id} className="row">
              <div className={`row-main store-depth-${Math.min(depth, 3)}`}>
                <Link className="store-name" to={storePath(id)}>
                  <UserText text={storeTitle(store)} clip />
                </Link>
                <div className="row-meta">
                  {shownText(kindOf(store.type).name)}
                  {store.encrypted === true ? ", encrypted" : null}
                </div>
              </div>
              {state === undefined ? null : <span className={`badge badge-${state.tone}`}>{state.text}</span>}
            </li>
          );
        })}
    </ul>
  );
}

type State = { readonly tone: "good" | "warn" | "bad" | "plain"; readonly text: string } | undefined;

function statesOf({ attention, state }: FreshAttention): (branch: StoreBranch, root: string) => State {
  const idsOf = (test: (concern: daemon.Concern) => boolean): Set<string> =>
    new Set(attention?.concerns.filter(test).map(({ storeId }) => toHex(storeId)));
  const alone = idsOf(({ kind }) => kind === "alone");
  const syncing = idsOf(({ verdict }) => verdict === "syncing");
  const inSync = new Set(attention?.inSyncRoots.map(toHex));
  return ({ store: { status, locked }, id }, root) => {
    const needs = attention?.needsByStore.get(id);
    if (status !== "") return { tone: "plain", text: status[0]!.toUpperCase() + status.slice(1) };
    if (locked === true) return { tone: "warn", text: "Locked" };
    if (needs !== undefined)
      return {
        tone: needs[0]!.verdict === "problem" ? "bad" : "warn",
        text: countOf(needs.length, "thing needs you", "things need you"),
      };
    if (alone.has(id)) return { tone: "plain", text: "Only on this device" };
    if (state !== "fresh") return undefined;
    if (syncing.has(id)) return { tone: "plain", text: "Syncing…" };
    return inSync.has(root) ? { tone: "good", text: "In sync" } : undefined;
  };
}
