/** The script that turns a node's page into the inspector. It runs before the page's own scripts. */
import { AppCaller } from "./app-caller.ts";

/** The page's links drop the parameter, so the tab remembers it. */
const KEY = "lattice.inspected";
const database =
  new URLSearchParams(location.search).get("database") ?? sessionStorage.getItem(KEY) ?? "lattice";

sessionStorage.setItem(KEY, database);
Object.assign(globalThis, { appCaller: new AppCaller(database) });
