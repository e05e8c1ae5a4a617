/** Says for each call which store of a team it is about. A new call does not compile until it has a line here. */
import { idText } from "@lattice/model";
import type { NodeCore } from "@lattice/node";
import type { DynamicStoreServiceClient, StoreServiceClient } from "@lattice/proto";
import type { CallContext, Handlers, ServiceHandlers } from "@lattice/rpc";
import { waiting } from "../waiting.ts";
import { dataStoreOf, resolveTeam, untilData } from "./resolve-team.ts";

/**
 * - `data`: the handler gets the id of the data child in place of the team's.
 * - `shared`: about data too. Handles run the same code, so the handler finds the data child by itself.
 * - `root`: the call is about the members, or about the team's name, life or children.
 * - `both`: the handler gets the root, and covers the data child too.
 * - `none`: the request names no store.
 */
type Route = "data" | "shared" | "root" | "both" | "none";

type CallName = keyof Handlers<StoreServiceClient> | keyof Handlers<DynamicStoreServiceClient>;

const ROUTES: Readonly<Record<CallName, Route>> = {
  call: "shared",
  subscribe: "shared",
  pipeline: "shared",

  describe: "data",
  callAt: "data",
  restore: "data",
  revert: "data",
  explain: "data",
  digest: "data",
  markKeys: "data",
  prune: "data",
  erase: "data",
  keepArchives: "data",
  putChunk: "data",
  putFile: "data",
  readFile: "data",
  listFiles: "data",
  dropFiles: "data",
  notify: "data",
  watchNotices: "data",

  resolve: "root",
  create: "root",
  setName: "root",
  link: "root",
  why: "root",
  listPeers: "root",
  invite: "root",
  addDevice: "root",
  listInvites: "root",
  uninvite: "root",
  setRole: "root",
  revoke: "root",
  revokeDevice: "root",
  handOver: "root",
  readmit: "root",
  keepWrites: "root",
  leave: "root",
  leaveAsPerson: "root",
  addKeeper: "root",
  removeKeeper: "root",
  listKeepers: "root",
  setPush: "root",
  listCircles: "root",
  setCirclePerson: "root",
  unlockCircles: "root",
  syncChildren: "root",

  status: "both",
  wait: "both",
  receipts: "both",
  holders: "both",
  sync: "both",
  verify: "both",
  rebuild: "both",
  upgrade: "both",
  resumeWrites: "both",
  activity: "both",
  history: "both",
  log: "both",
  floating: "both",
  tips: "both",
  forks: "both",
  intention: "both",
  setFileFetching: "both",
  freeFiles: "both",
  checkFiles: "both",
  copy: "both",
  export: "both",
  announceMove: "both",
  archive: "both",
  unarchive: "both",
  destroy: "both",
  delete: "both",

  list: "none",
  listTasks: "none",
  checkImport: "none",
  import: "none",
  finishImport: "none",
};

type Handler = (request: { readonly store: string }, context: CallContext) => unknown;

/** Sends the calls about data to the data child. A transport or a caller then needs to know only the team's id. */
export function routed<Client>(
  node: NodeCore,
  { service, methods }: ServiceHandlers<Client>,
): ServiceHandlers<Client> {
  const handlers = { ...methods } as Record<string, Handler>;
  for (const name of Object.keys(handlers).filter((each) => routeOf(each) === "data")) {
    const run = handlers[name]!;
    handlers[name] = (request, context) => run({ ...request, store: dataText(node, request.store) }, context);
  }
  return waiting({ service, methods: handlers as Handlers<Client> }, ({ name, request: { store } }) => {
    const route = routeOf(name);
    // An empty text means all stores, or is an error that the handler reports.
    return store && (route === "data" || route === "both") ? untilData(node, store) : undefined;
  });
}

function routeOf(name: string): Route {
  return ROUTES[name as CallName];
}

function dataText(node: NodeCore, text: string): string {
  const team = resolveTeam(node, text);
  return team.data === team.root ? text : idText(dataStoreOf(team).id);
}
