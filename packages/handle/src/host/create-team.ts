/** Creates a team once, however often an app asks for it. */
import { LatticeError } from "@lattice/model";
import { teamWindowMs, type Entry, type NodeCore } from "@lattice/node";
import type { Opened, TeamRequest } from "../calls.ts";
import { infoOf } from "./find-store.ts";
import type { Host } from "./host.ts";
import { isOutside } from "./members.ts";
import type { Operate } from "./operate.ts";
import { usePhrase } from "./with-phrase.ts";

/** All tabs call one node. Its creations take turns, so that the second one finds the team of the first. */
const lastCreations = new WeakMap<NodeCore, Promise<unknown>>();

export function createTeam(
  { node }: Host,
  request: TeamRequest,
  signal: AbortSignal,
  inAccount?: Operate,
): Promise<Opened> {
  const run = (): Promise<Opened> => createOnce(node, { ...request, signal }, inAccount);
  const done = (lastCreations.get(node) ?? Promise.resolve()).then(run, run);
  lastCreations.set(node, done);
  return done;
}

async function createOnce(
  node: NodeCore,
  request: TeamRequest & { signal: AbortSignal },
  inAccount: Operate | undefined,
): Promise<Opened> {
  const { name, type, child, windowMs, phrase, token, address, signal } = request;
  const keeper = request.isAlone === true ? undefined : { token, address, signal };
  signal.throwIfAborted();
  if (keeper !== undefined) (await node.keepers()).check(keeper);
  if (child.trim() === "" || child.includes("/"))
    throw new LatticeError("invalid-argument", "the child needs a name without a slash");
  const known = ownRoots(node, request).find(({ store }) => node.keepersOf(store!).length > 0);
  if (known !== undefined) {
    const advice =
      phrase === undefined ? [] : ["the team exists already, so the recovery phrase was not used"];
    return { ...infoOf(node, known), advice };
  }
  const made = await inAccount?.(
    "createTeam",
    { name, type, windowMs, keeper: address, token, phrase },
    signal,
  );
  if (made !== undefined) return infoOf(node, node.resolve(made.id));
  // The creation refuses an unknown type.
  const storeType = node.types.find((each) => each.type === type);
  const data = { name: child, type, windowMs: storeType && teamWindowMs(storeType, windowMs) };
  await usePhrase(node, phrase);
  return infoOf(node, await node.createTeam({ name, type, child: data, keeper }));
}

/** The open root stores of this name and type that this device owns. */
export function ownRoots(node: NodeCore, { name, type }: Pick<TeamRequest, "name" | "type">): Entry[] {
  return node.entries().filter((entry) => {
    const { row, store } = entry;
    if (store === undefined || row.parentHash !== undefined || row.type !== type) return false;
    if (node.storeName(entry) !== name) return false;
    return (
      store.roster.can(node.self, "own") && !isOutside(node, store) && !node.lifecycle.isDestroyed(entry)
    );
  });
}
