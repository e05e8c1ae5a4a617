/** Finds out why this node has no role that may write. Core. */
import { FUTURE_MS_MAX, hlcToMs, type PubKey } from "@lattice/model";
import type { RoleSource } from "@lattice/systemstore";
import type { BlockOf } from "../gate/block.ts";
import type { FloatingBuffer } from "../ingest/floating.ts";
import type { Withheld } from "../unsent/withheld.ts";
import type { Roster } from "./roster.ts";

interface Parts {
  readonly self: PubKey;
  readonly roster: Roster;
  readonly roles: RoleSource;
  readonly withheld: Withheld;
  readonly floating: FloatingBuffer;
}

export function notWriter(parts: Parts, nowMs: number): BlockOf<"not-writer"> {
  const { self, roster, roles, withheld, floating } = parts;
  const kind = "not-writer";
  if (roster.can(self, "read")) return { kind, cause: "reader" };
  if (roles.standingOf?.(self) !== undefined) return { kind, cause: "removed" };
  const { behindMs } = withheld;
  if (behindMs > FUTURE_MS_MAX) return { kind, cause: "clock-behind", offsetMs: behindMs };
  const ahead = [...floating.all()].map(({ intention }) => hlcToMs(intention.timestamp) - nowMs);
  const offsetMs = ahead.reduce((least, ms) => Math.min(least, ms), Infinity);
  return offsetMs === Infinity || offsetMs <= FUTURE_MS_MAX
    ? { kind, cause: "not-admitted" }
    : { kind, cause: "admission-ahead", offsetMs };
}
