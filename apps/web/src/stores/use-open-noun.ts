import { toHex } from "@lattice/model/internal/bytes";
import { useStores } from "../data/queries.ts";
import { useRoute } from "../routing/navigation.tsx";
import { nounOf, type StoreNoun } from "./store-nouns.ts";

/** The word for the store that the address names. */
export function useOpenNoun(): StoreNoun {
  const route = useRoute();
  const { data: stores = [] } = useStores();
  return nounOf(stores.find(({ id }) => route.page === "store" && toHex(id).startsWith(route.store)));
}
