/** Puts the node's receipts into words: what each member has, and what the whole list amounts to. */
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { countOf } from "../text/numbers.ts";

/** The verdicts of the node, the most urgent first. */
const KINDS = ["behind", "unknown", "unchecked", "partial", "complete"] as const;

export interface Standing {
  readonly peer: daemon.Peer;
  readonly kind: (typeof KINDS)[number];
  /** Completes a sentence that starts with the member's name. */
  readonly text: string;
}

/** Returns the other members, problems first. */
export function standingsOf(
  peers: readonly daemon.Peer[],
  receipts: daemon.ReceiptsReply | undefined,
): Standing[] {
  const byPeer = new Map(receipts?.members.map((receipt) => [toHex(receipt.peer), receipt]));
  return peers
    .filter(({ self }) => !self)
    .map((peer) => {
      const receipt = byPeer.get(toHex(peer.peer));
      return {
        peer,
        kind: KINDS.find((kind) => kind === receipt?.verdict) ?? "unknown",
        text: textOf(receipt),
      };
    })
    .sort(
      (a, b) =>
        KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind) ||
        Number(isOnline(a.peer)) - Number(isOnline(b.peer)) ||
        a.peer.name.localeCompare(b.peer.name),
    );
}

/** A page syncs through a keeper, so it is online without a session with this device. */
export function isOnline({ live, via }: daemon.Peer): boolean {
  return live || via !== undefined;
}

function textOf(receipt: daemon.MemberReceipt | undefined): string {
  if (receipt?.verdict === "complete") return "has every write";
  if (receipt?.absent === true) return "does not keep this store";
  if (receipt?.lackedCount === undefined) return "has not confirmed what it has";
  const { lackedCount, lackedStores, lackedFileCount, hasOwnWrites } = receipt;
  if (lackedCount > 0n) return `lacks ${countOf(lackedCount, "write")}`;
  if (lackedStores.length > 0)
    return `has no confirmed copy of ${countOf(lackedStores.length, "child store")}`;
  if (!hasOwnWrites) return "has not confirmed your latest write";
  if (lackedFileCount) return `has every write, but may lack ${countOf(lackedFileCount, "file")}`;
  return "has every write of the stores that this device can check";
}

export interface Overall {
  readonly tone: "good" | "warning" | "problem" | "plain";
  /** The member whose name starts the sentence. */
  readonly about?: Standing;
  readonly text: string;
  /** Further facts, as sentences without a period. */
  readonly more: readonly string[];
}

/** It is good only if the node knows that every member has everything, and that nothing exists only here. */
export function overallOf(status: daemon.StoreStatus, standings: readonly Standing[]): Overall {
  const { receipts } = status;
  const lost = counted(receipts?.lostFileCount, "file is", "files are").map(
    (files) => `${files} damaged or missing on this device`,
  );
  if (standings.length === 0) {
    const [text, ...more] = [...lost, "Only this device has a copy"];
    return { tone: lost.length > 0 ? "problem" : "plain", text, more };
  }
  const risks = [...lost, ...risksOf(status)];
  const first = standings[0]!;
  const noun = first.peer.person === undefined ? "member" : "device";
  if (lost.length === 0 && (first.kind === "behind" || first.kind === "unknown")) {
    const others = standings.slice(1).filter(({ kind }) => kind === "behind" || kind === "unknown");
    const rest = counted(others.length, `other ${noun}`).map((members) => `${members} may lack writes too`);
    return { tone: "warning", about: first, text: first.text, more: [...rest, ...risks] };
  }
  if (risks.length > 0)
    return { tone: lost.length > 0 ? "problem" : "warning", text: risks[0]!, more: risks.slice(1) };
  if (first.kind !== "complete") return { tone: "plain", about: first, text: first.text, more: [] };
  const offline = counted(
    standings.filter(({ peer }) => !isOnline(peer)).length,
    `${noun} is`,
    `${noun}s are`,
  );
  return offline.length === 0
    ? { tone: "good", text: "Everybody has every write", more: [] }
    : {
        tone: "plain",
        text: "Everybody has the writes that this device has",
        more: [`${offline[0]} not connected, and may have newer ones`],
      };
}

function risksOf({ receipts, floatingCount, warnings }: daemon.StoreStatus): string[] {
  return [
    ...[...counted(receipts?.unconfirmedCount, "write"), ...counted(receipts?.onlyHereFileCount, "file")].map(
      (things) => `${things} may exist only on this device`,
    ),
    ...(receipts?.uncounted === true ? ["Some files or child stores may exist only on this device"] : []),
    ...counted(floatingCount, "write").map((changes) => `This device holds back ${changes}`),
    ...(warnings.length > 0 ? ["This device has a warning about this store"] : []),
  ];
}

/** Empty for a count of 0. */
function counted(count: number | bigint | undefined, noun: string, plural?: string): string[] {
  return count ? [countOf(count, noun, plural)] : [];
}
