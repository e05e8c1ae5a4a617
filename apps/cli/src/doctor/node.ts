/** Checks the running node and its stores. */
import type { LatticeClient } from "@lattice/rpc";
import { counted, LatticeError, toHex } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { reachableAddresses } from "@lattice/rpc/checks";
import type { Context } from "../line/context.ts";
import { errorText } from "../errors.ts";
import { oneLine } from "../print/text.ts";
import { storeKey } from "../session/store-key.ts";
import { ok, problem, warning, type Finding } from "@lattice/model/internal/finding";
import { shortForm, shortHex } from "@lattice/model/internal/short-form";
import { system } from "@lattice/system";
import { labelOf, toFinding } from "./steps.ts";

const NAMED_HOLDERS_MAX = 5;
const QUIET_NOTES = new Set([
  "alone",
  "left",
  "not-kept",
  "files-elsewhere",
  "member-behind",
  "member-ahead",
  "member-unknown",
]);

export async function examineNode(context: Context): Promise<Finding<string>[]> {
  let client: LatticeClient;
  try {
    client = await context.client();
  } catch (error) {
    const { code, details } = LatticeError.from(error);
    const message = errorText(error);
    if (code === "permission-denied")
      return [problem("node", oneLine(message), "run this as the user of the node")];
    if ("running" in details) return [problem("node", oneLine(message), "")];
    if (code !== "unavailable") return [problem("node", oneLine(message), "restart it")];
    const directory = system.quote(context.session.options.dataDirectory);
    const remedy = `start one with: lattice --daemon --data ${directory}`;
    return [warning("node", "no node is running on this data directory", remedy)];
  }
  const { signal } = context;
  const status = await client.node.getStatus({}, { signal });
  const { stores } = await client.store.list({}, { signal });
  const { concerns } = await client.node.attention({}, { signal });
  const byStore = Map.groupBy(concerns.filter(isShown), ({ storeId }) => toHex(storeId));
  const findings = [
    ...examineStatus(status),
    ...(byStore.get("") ?? []).map((each) => findingOf(each.kind, each)),
  ];
  // The stores of an account are not listed, but it may have concerns.
  const listed = new Set(["", ...stores.map(({ id }) => toHex(id))]);
  for (const [id, own] of byStore)
    if (!listed.has(id)) findings.push(...own.map((each) => findingOf(each.kind, each)));
  for (const store of stores) {
    context.progress(`reading the files of ${oneLine(store.name) || shortHex(store.id)}`);
    const faults = [
      ...(byStore.get(toHex(store.id)) ?? []).map((each) => findingOf(nameOf(store), each)),
      ...(await examineFiles(client, store, signal)),
    ];
    findings.push(...(faults.length > 0 ? faults : [await summaryOf(client, store, signal)]));
  }
  return findings;
}

/** Leaves out what passes by itself or is a choice, and what `examineFiles` finds with more detail. */
function isShown({ kind, verdict }: daemon.Concern): boolean {
  return verdict !== "syncing" && kind !== "lost-files" && !(verdict === "note" && QUIET_NOTES.has(kind));
}

function findingOf(check: string, concern: daemon.Concern): Finding<string> {
  return toFinding({ ...concern, check, verdict: concern.verdict === "problem" ? "problem" : "warning" });
}

/** The faults of the node are among its concerns. */
function examineStatus(status: daemon.NodeStatus): Finding<string>[] {
  const key = shortForm(status.publicKey);
  const reachable = reachableAddresses(status.addresses);
  return [
    ok("node", `${key}, process ${status.pid}, ${counted(status.storeCount, "store")}`),
    ok("version", status.version),
    ...(reachable.length > 0 ? [ok("addresses", reachable.join(" "))] : []),
    ...status.network.filter(({ verdict }) => verdict === "ok").map(toFinding),
  ];
}

async function summaryOf(
  client: LatticeClient,
  store: daemon.Store,
  signal: AbortSignal,
): Promise<Finding<string>> {
  if (store.status === "removed") return warning(nameOf(store), oneLine(store.statusText));
  if (store.status !== "") return ok(nameOf(store), oneLine(store.statusText));
  const request = { store: storeKey(store) };
  const status = await client.store.status(request, { signal });
  // The node takes a member that lags for one that is still syncing, until it has watched it for a while.
  const receipts = isOnlyHere(status.receipts)
    ? await client.store.receipts({ ...request, refresh: true }, { signal })
    : undefined;
  if (isOnlyHere(receipts))
    return {
      ...warning(
        nameOf(store),
        oneLine(receipts.summary),
        'run "store wait 2"; "store why" says what is in the way',
      ),
      details: receipts.members
        .slice(0, NAMED_HOLDERS_MAX)
        .map((each) => `${labelOf(each)} ${oneLine(each.summary)}`),
    };
  return ok(
    nameOf(store),
    `${counted(status.intentionCount, "write")}, ${counted(status.memberCount, "member")}`,
  );
}

function isOnlyHere(receipts: daemon.ReceiptsReply | undefined): receipts is daemon.ReceiptsReply {
  return receipts !== undefined && receipts.members.length > 0 && receipts.unconfirmedCount > 0n;
}

async function examineFiles(
  client: LatticeClient,
  store: daemon.Store,
  signal: AbortSignal,
): Promise<Finding<string>[]> {
  if (store.problem !== "" || store.status === "destroyed") return [];
  const name = nameOf(store);
  const { problems, warnings } = await client.store.checkFiles({ store: storeKey(store) }, { signal });
  return [
    ...problems.map((text) => problem(name, oneLine(text), "")),
    ...warnings.map((text) => warning(name, oneLine(text), "")),
  ];
}

function nameOf(store: daemon.Store): string {
  return `store ${oneLine(store.name) || shortHex(store.id)}`;
}
