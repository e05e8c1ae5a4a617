/**
 * Keeps out those whose removal or withdrawal the log of the root has lost, to a restore or to damage. Core.
 *
 * The log alone would let them in until a member sends it again.
 */
import type { Store } from "@lattice/kernel";
import { compareBytes, fromHex, toHex, type Hash, type IntentionId, type PubKey } from "@lattice/model";
import { passOf } from "../team-record.ts";
import type { Ending } from "./endings.ts";

/** What a keeper saves of a team outside its logs. */
export type Bar = KeyBar | Ending;

/** In hex. */
export type KeyBar =
  | { readonly key: string; readonly opId: string; readonly tag?: string }
  | { readonly invite: string; readonly expiresMs: number; readonly key?: string };

/** Those that the log does not show, but must not get around. A later change of a member ends its bar too, in case the op is lost for good. */
export function barsAhead({ system, history }: Store, bars: readonly KeyBar[], nowMs: number): KeyBar[] {
  return bars.filter((bar) => {
    if ("invite" in bar) {
      const row = system.invite(fromHex(bar.invite) as Hash);
      return bar.expiresMs > nowMs && (row === undefined || !isOver(row));
    }
    const latest = system.lastChangeOf(fromHex(bar.key) as PubKey)?.id;
    return (
      !history.has(fromHex(bar.opId) as IntentionId) && (latest === undefined || toHex(latest) < bar.opId)
    );
  });
}

/** Those that the log shows. */
export function barsIn({ system, roster }: Store, nowMs: number): KeyBar[] {
  const invites = system.invites().flatMap(({ secretHash, ...row }) =>
    isOver(row) && row.expiresMs > nowMs
      ? {
          invite: toHex(secretHash),
          expiresMs: Number(row.expiresMs),
          ...(row.revoked && row.key && { key: toHex(row.key) }),
        }
      : [],
  );
  const formerKeys = system.keysWhere(({ role }) => !roster.gives(role, "read"));
  const keys = formerKeys.flatMap((key): KeyBar | [] => {
    const change = removalOf(system, key);
    if (change === undefined) return [];
    const op = system.op(system.admissionOf(key)!)?.op?.op;
    const tag = op?.oneofKind === "admit" ? op.admit.box?.tag : undefined;
    return { key: toHex(key), opId: toHex(change.id), ...(tag && { tag: toHex(tag) }) };
  });
  return [...invites, ...keys];
}

export function passesOfBar(bar: KeyBar): string[] {
  return [bar.key, "invite" in bar ? bar.invite : bar.tag].flatMap((name) =>
    name ? passOf(fromHex(name)!) : [],
  );
}

/** A key whose admission is cut has gone with the one that had admitted it. */
function removalOf(system: Store["system"], key: PubKey): { id: IntentionId } | undefined {
  let change = system.lastChangeOf(key);
  for (let before = change; before?.kind === "cut"; change = before ?? change) {
    const above = system.lastChangeOf(before.by);
    before = above?.kind === "cut" && compareBytes(above.id, before.id) >= 0 ? undefined : above;
  }
  return change;
}

function isOver({ revoked, usedBy }: { revoked: boolean; usedBy: Uint8Array }): boolean {
  return revoked || usedBy.length > 0;
}
