/** The routes of the page and their paths. */

export const STORE_VIEWS = [
  "data",
  "activity",
  "history",
  "members",
  "settings",
  "methods",
  "state",
] as const;

export type StoreView = (typeof STORE_VIEWS)[number];

export interface StoreRoute {
  readonly page: "store";
  /** Id in hex. */
  readonly store: string;
  readonly view: StoreView;
  /** The selected item, such as a key or a member in hex, or a method. */
  readonly item: string | undefined;
}

export type Route =
  | { readonly page: "home" | "status" | "stores" | "events" | "devices" }
  | { readonly page: "cluster"; readonly view: "data" | "members" }
  | StoreRoute
  | { readonly page: "nowhere"; readonly path: string };

const PLAIN_ROUTES: ReadonlyMap<string, Route> = new Map<string, Route>([
  ["", { page: "home" }],
  ["status", { page: "status" }],
  ["stores", { page: "stores" }],
  ["events", { page: "events" }],
  ["devices", { page: "devices" }],
  ["cluster", { page: "cluster", view: "data" }],
  ["cluster/members", { page: "cluster", view: "members" }],
]);

export function parseRoute(path: string): Route {
  const parts = path.split("/").filter((part) => part !== "");
  const route = PLAIN_ROUTES.get(parts.join("/")) ?? (parts[0] === "stores" && storeRoute(parts.slice(1)));
  return route || { page: "nowhere", path };
}

function storeRoute([id = "", name = "data", item, ...more]: readonly string[]): Route | undefined {
  // Apps and the command write an id with dashes.
  const store = id.replaceAll("-", "");
  const view = STORE_VIEWS.find((known) => known === name);
  if (!/^[0-9a-f]{2,}$/.test(store) || view === undefined || more.length > 0) return undefined;
  try {
    return { page: "store", store, view, item: item === undefined ? undefined : decodeURIComponent(item) };
  } catch {
    // An address with invalid escapes names no page.
    return undefined;
  }
}

/** Leaves out parameters that are empty. */
export function storePath(
  store: string,
  view?: StoreView,
  item?: string,
  params: Readonly<Record<string, string | undefined>> = {},
): string {
  const parts = ["/stores", store, view, item && encodeURIComponent(item)];
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(params)) if (value) query.set(name, value);
  return parts.filter(Boolean).join("/") + (query.size === 0 ? "" : `?${query.toString()}`);
}
