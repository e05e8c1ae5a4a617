/** Tells a device how its copy of a store relates to those of the other members. */
import type { Store } from "@lattice/kernel";
import { coded, codeIn, counted, reason, say, type Reason } from "@lattice/model";
import type { CustodyReport, NodeCore, PartReport } from "@lattice/node";
import { fileTooLarge } from "../file-too-large.ts";
import { STATUS_BUSY_MS, UNFIT_FILE_COUNT_MAX } from "../limits.ts";
import { problemIn, reasonIn } from "../problem-of.ts";
import type { StoreStatus } from "../types.ts";
import type { Host } from "./host.ts";
import { RecentWarnings } from "./recent-warnings.ts";
import { whyDeleted } from "./users/explain-end.ts";
import { watch } from "./watches/watch.ts";

export async function statusOf(host: Host, store: Store): Promise<StoreStatus> {
  const { node } = host;
  await node.noticeClock();
  const isPersistent = (await host.isPersistent?.()) ?? true;
  const { quotas } = await node.keepers();
  const { parts, closed, unconfirmedCount, onlyHereFileCount } = await node.custody.report(store);
  const own = node.storeWarnings(store);
  const isOwn = (said: Reason): boolean => own.some((each) => say(each) === say(said));
  // The node's own warning only counts them, because it also goes into logs.
  const unfit = parts
    .flatMap((part) => quotas.unfitFiles(part.store))
    .sort((a, b) => Number(b.file.size - a.file.size))
    .slice(0, UNFIT_FILE_COUNT_MAX)
    .map(({ file, names: [name] }) =>
      fileTooLarge({ file: name ? new TextDecoder().decode(name) : "", sizeBytes: Number(file.size) }),
    );
  const all = [
    ...own,
    ...node.service(RecentWarnings).of(node, node.rootOf(store)).map(reasonIn),
    ...whyOffline(node, store).map((text) => coded("cannot-sync", {}, text)),
    ...parts.flatMap((part) =>
      problemsOf(host, part)
        .filter((said) => !isOwn(said))
        .map((said) => (part.path === parts[0]?.path ? said : reason`${part.path}: ${said}`)),
    ),
    ...closed.map((part) =>
      failedAmong(node, [part]).length > 0
        ? reason`${part.path}: ${part.problem}`
        : `${part.path} does not sync, and may have unconfirmed writes: pass its store type in the option types`,
    ),
    ...(host.warnings ?? []),
  ].flatMap((said) => (codeIn(said)?.code === "file-too-large" ? unfit : [said]));
  const deleted = whyDeleted(node, store);
  // Nothing else about a deleted team needs the user's attention.
  const current = deleted === undefined ? all : [deleted];
  const warnings = [...new Map(current.map((said) => [say(said), said])).values()].filter(
    (said) => said !== "",
  );
  const problems = warnings.filter((said) => typeof said !== "string").map((said) => problemIn(said));
  const hasDifference = problems.some(({ code }) => code === "states-differ");
  return {
    isOnline: node.livePeers(store).length > 0,
    isInSync:
      !hasDifference && failedAmong(node, closed).length === 0 && parts.every(({ isInSync }) => isInSync),
    ...(parts.some(({ isFetching }) => isFetching) && { isFetching: true }),
    unconfirmedCount,
    unconfirmedFileCount: onlyHereFileCount,
    membership: deleted === undefined ? (node.departures.stateOf(store)?.kind ?? "member") : "deleted",
    isPersistent,
    warnings: warnings.map((said) => say(said)),
    ...(problems.length > 0 && { problems }),
  };
}

/** Leaves out the stores whose type this device has not loaded. A program that has the type reports on them. */
export function failedAmong(node: NodeCore, closed: CustodyReport["closed"]): CustodyReport["closed"] {
  return closed.filter((part) => node.types.some(({ type }) => type === part.type));
}

function problemsOf({ node, words }: Host, { store, filesProblem, lostFileCount }: PartReport): Reason[] {
  return [
    ...node.warningsOf(node.entryOf(store)),
    filesProblem && reason`its files cannot be counted: ${filesProblem}`,
    lostFileCount === 0
      ? ""
      : coded(
          "files-damaged",
          { count: lostFileCount },
          `${counted(lostFileCount, "file is", "files are")} damaged or missing ${words.here}`,
        ),
  ].filter((text) => text !== "");
}

/** Yields the status now, and whenever it has changed. */
export function watchStatus(host: Host, id: string, signal: AbortSignal): AsyncIterable<StoreStatus> {
  return watch(host, id, {
    signal,
    stores: (store) => host.node.familyOf(store).open.map((part) => part.store),
    causes: ["writes", "disk", "holders"],
    changes: (over) => host.node.service(RecentWarnings).changes.subscribe(over),
    read: (store) => statusOf(host, store),
    // The end of a comparison comes without an event.
    againMs: ({ isOnline, unconfirmedCount, unconfirmedFileCount }) =>
      isOnline && unconfirmedCount + unconfirmedFileCount > 0 ? STATUS_BUSY_MS : undefined,
  });
}

/** Says why a device reaches no member and no keeper, one line each. It leaves out causes that pass by themselves. */
function whyOffline(node: NodeCore, store: Store): Reason[] {
  if (node.livePeers(store).length > 0) return [];
  return [...node.membersOf(store).memberKeys(), ...node.keepersOf(store)].flatMap((peer) => {
    const name = node.labelOf(store, peer);
    const attempts = node.failedDials(store, peer);
    if (attempts.some(({ failure }) => failure === "other-identity"))
      return `cannot sync: another node answers at the address of "${name}"; ask a member for a new link`;
    const isPagesFault = attempts.every(({ failure }) => failure === "no-permission");
    return isPagesFault ? attempts.map(({ text }) => reason`cannot sync: ${text}`) : [];
  });
}
