import { daemon } from "@lattice/proto";
import { counted, LatticeError } from "@lattice/model";
import { storeKey } from "../session/store-key.ts";
import { plainPaint } from "./paint.ts";
import { copiesRows } from "./receipts.ts";
import { blockRows, type RenderOptions } from "./reply.ts";
import { alignRows } from "./table.ts";
import { escapeText, oneLine } from "./text.ts";
import { peerName } from "./value.ts";
import { windowRows } from "./window.ts";

/** Shows the store itself, then its status, without empty fields. */
export function statusLines(status: daemon.StoreStatus, options: RenderOptions): string[] {
  const { store } = status;
  const own =
    store === undefined
      ? []
      : [
          ["id", storeKey(store)],
          ["name", escapeText(store.name)],
          ["type", escapeText(store.type) + (store.encrypted === true ? ", encrypted" : "")],
          ["parent", store.parentId.length === 0 ? "" : storeKey({ id: store.parentId })],
          ["status", store.status && `${store.status}: ${oneLine(store.statusText)}`],
          ["problem", oneLine(store.problem)],
        ]
          .filter((row) => row[1] !== "")
          .map(([label, text]) => [(options.paint ?? plainPaint)("faint", label!), text!]);
  const rest = blockRows(
    daemon.StoreStatus.fields.filter(
      (field) => !["store", "receipts", "window", "level"].includes(field.name),
    ),
    { ...status, warnings: status.warnings.filter((text) => text !== store?.statusText) },
    options,
  );
  const copies = status.receipts === undefined ? [] : copiesRows(status.receipts, options);
  const window = status.window === undefined ? [] : windowRows(status.window, options);
  return alignRows([...own, ...rest, ...window, ...copies]);
}

/** Returns an error if the sync failed with every member, has left files behind, or has found a different or paused state; undefined otherwise. */
export function syncProblem({ peers, missing }: daemon.SyncReply): LatticeError | undefined {
  const [first, ...others] = peers;
  if (first === undefined) {
    return new LatticeError(
      "failed-precondition",
      "this store has no other members yet; invite one with: peer invite",
    );
  }
  if (missing.length > 0)
    return new LatticeError("unavailable", `not in sync: ${missing.map(oneLine).join("; ")}`);
  if (peers.some(({ error, same }) => error === "" || same)) return undefined;
  const more = others.length === 0 ? "" : ` (and ${others.length} more)`;
  return new LatticeError(
    "unavailable",
    `could not sync with any member; ${peerName(first)}: ${oneLine(first.error)}${more}`,
  );
}

/** Returns an error if the verification found a problem; undefined otherwise. */
export function verifyProblem(reply: daemon.VerifyReply): LatticeError | undefined {
  const different = reply.peers.filter((peer) => peer.verdict === daemon.PeerDigest_Verdict.DIFFERENT);
  if (reply.problems.length > 0) {
    return new LatticeError("corrupt", `verification found ${counted(reply.problems.length, "problem")}`);
  }
  if (Buffer.compare(reply.stateDigest, reply.rebuiltDigest) !== 0) {
    return new LatticeError("corrupt", "the state does not match the log; repair it with: store rebuild");
  }
  if (different.length > 0) {
    return new LatticeError(
      "corrupt",
      `these members have the same writes but a different state: ${different.map(withVersions).join(", ")}`,
    );
  }
  return undefined;
}

function withVersions(peer: daemon.PeerDigest): string {
  return peer.versions === undefined ? peerName(peer) : `${peerName(peer)} (${oneLine(peer.versions)})`;
}
