/** Finds the concerns of a node of release 0.1 or 0.2, which lacks `NodeService.Attention`. */
import { counted, hlcToMs, say } from "@lattice/model";
import { daemon } from "@lattice/proto";
import type { LatticeClient } from "@lattice/rpc";
import type { Finding } from "@lattice/model/internal/finding";
import { checkNode, checkStore } from "@lattice/rpc/checks";
import { COMMAND_WORDING } from "../print/wording.ts";
import { storeKey } from "../session/store-key.ts";

export async function concernsOfOldNode(
  client: LatticeClient,
  {
    status,
    stores,
    signal,
  }: { status: daemon.NodeStatus; stores: readonly daemon.Store[]; signal: AbortSignal },
): Promise<daemon.Concern[]> {
  const ofStores = stores.map(async (store) =>
    (await concernsOfStore(client, store, signal)).map((concern) => toMessage(concern, store.id)),
  );
  return [...checkNode(status).map((concern) => toMessage(concern)), ...(await Promise.all(ofStores)).flat()];
}

async function concernsOfStore(
  client: LatticeClient,
  store: daemon.Store,
  signal: AbortSignal,
): Promise<Finding[]> {
  if (store.problem !== "") return [{ check: "closed", verdict: "problem", text: store.problem }];
  if (store.status !== "") return [];
  const request = { store: storeKey(store) };
  const [status, { peers }, { intentions }] = await Promise.all([
    client.store.status(request, { signal }),
    client.store.listPeers(request, { signal }),
    client.store.history({ ...request, limit: 1 }, { signal }),
  ]);
  const [latest] = intentions;
  const isRoot = store.parentId.length === 0;
  const checked = checkStore({
    isRoot,
    peers,
    paused: status.projectionPaused,
    floatingCount: status.floatingCount,
    voidCount: status.poisonCount - status.cutCount,
    aheadMs: latest === undefined || status.warnings.length > 0 ? 0 : hlcToMs(latest.timestamp) - Date.now(),
  });
  return [...checked, ...ofCopies(status.receipts, { isRoot })];
}

function ofCopies(receipts: daemon.ReceiptsReply | undefined, { isRoot }: { isRoot: boolean }): Finding[] {
  if (receipts === undefined || receipts.members.length === 0) return [];
  if (receipts.members.every(({ absent }) => absent))
    return [
      {
        check: "only-here",
        verdict: "warning",
        text: "no other member keeps this store",
        remedy: 'run "store sync-children" on another member',
      },
    ];
  if (receipts.onlyHereFileCount === 0 || !isRoot) return [];
  const text = `${counted(receipts.onlyHereFileCount, "file")} in it or below it may exist only on this node`;
  return [
    { check: "files-only-here", verdict: "warning", text, remedy: 'run "store wait 2" for a second copy' },
  ];
}

function toMessage(
  { check: kind, verdict, text, remedy = "", details = [] }: Finding,
  storeId: Uint8Array = new Uint8Array(0),
): daemon.Concern {
  return daemon.Concern.create({
    kind,
    verdict,
    storeId,
    text: say(text, COMMAND_WORDING),
    remedy: say(remedy, COMMAND_WORDING),
    details: details.map((line) => say(line, COMMAND_WORDING)),
  });
}
