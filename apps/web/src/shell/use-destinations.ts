/** Finds what the palette offers for a text: stores, pages and commands at once, and members and keys as they arrive. */
import { useQuery } from "@tanstack/react-query";
import { toHex } from "@lattice/model/internal/bytes";
import { foldForSearch } from "@lattice/model/internal/fold-for-search";
import { lattice } from "../connection/lattice.ts";
import { useStores } from "../data/queries.ts";
import { navigate, useRoute } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { nounOf } from "../stores/store-nouns.ts";
import { storeTitle, storeTree } from "../stores/store-tree.ts";
import type { Shortcut } from "./shortcuts.ts";

export interface Destination {
  readonly label: string;
  readonly note: string;
  readonly run: () => void;
}

/** Each keystroke searches this many stores, the open one first. */
const SEARCHED_STORE_COUNT_MAX = 12;

interface Place {
  readonly id: string;
  readonly title: string;
  readonly isRoot: boolean;
}

export function useDestinations(
  text: string,
  shortcuts: readonly Shortcut[],
): { readonly found: Destination[]; readonly isSearching: boolean } {
  const route = useRoute();
  const { data: stores = [] } = useStores();
  const places = storeTree(stores).map(({ store, id, depth }) => ({
    id,
    title: storeTitle(store),
    noun: nounOf(store),
    isRoot: depth === 0,
  }));
  const isOpen = ({ id }: Place): number => Number(route.page === "store" && id.startsWith(route.store));
  const searched = places.toSorted((a, b) => isOpen(b) - isOpen(a)).slice(0, SEARCHED_STORE_COUNT_MAX);
  const wanted = text.trim();
  const inside = useQuery({
    queryKey: ["palette", wanted, searched.length],
    queryFn: ({ signal }) => findInside(searched, wanted, signal),
    enabled: wanted !== "",
    gcTime: 0,
  });
  const known = [
    ...places.map(({ id, title, noun }) => ({
      label: title,
      note: noun,
      run: () => navigate(storePath(id)),
    })),
    ...shortcuts
      .filter(({ keys }) => !["Ctrl K", "/", "u"].includes(keys))
      .map(({ keys, what, run }) => ({ label: what, note: keys, run })),
  ];
  return {
    found: [...known.filter(({ label }) => matches(label, wanted)), ...(inside.data ?? [])],
    isSearching: inside.isFetching,
  };
}

async function findInside(
  places: readonly Place[],
  text: string,
  signal: AbortSignal,
): Promise<Destination[]> {
  const searches = [
    ...places.filter(({ isRoot }) => isRoot).map((place) => findMembers(place, text, signal)),
    ...places.map((place) => findStoreKeys(place, text, signal)),
  ];
  // A store that cannot be searched, such as an archived one, must not hide the results of the others.
  return (await Promise.allSettled(searches)).flatMap((search) =>
    search.status === "fulfilled" ? search.value : [],
  );
}

async function findMembers({ id, title }: Place, text: string, signal: AbortSignal): Promise<Destination[]> {
  const { peers } = await lattice.store.listPeers({ store: id }, { signal });
  return peers
    .filter(({ name }) => matches(name, text))
    .map(({ name }) => ({
      label: name,
      note: `member of ${title}`,
      run: () => navigate(storePath(id, "members")),
    }));
}

async function findStoreKeys(
  { id, title }: Place,
  text: string,
  signal: AbortSignal,
): Promise<Destination[]> {
  const { findKeys } = await import("../keys/find-keys.ts");
  return (await findKeys(id, text, signal)).map(({ key, label }) => ({
    label,
    note: `key in ${title}`,
    run: () => navigate(storePath(id, "data", toHex(key))),
  }));
}

function matches(name: string, text: string): boolean {
  return foldForSearch(text)
    .split(/\s+/)
    .every((word) => foldForSearch(name).includes(word));
}
