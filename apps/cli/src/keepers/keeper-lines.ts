/** Formats the keepers of a store. */
import { counted, sizeText, toHex } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { shortHex } from "@lattice/model/internal/short-form";
import { plainPaint } from "../print/paint.ts";
import type { RenderOptions } from "../print/reply.ts";
import { alignRows } from "../print/table.ts";
import { escapeText } from "../print/text.ts";

export function keeperLines(keepers: readonly daemon.Keeper[], options: RenderOptions): string[] {
  if (keepers.length === 0) return [];
  const { paint = plainPaint, verbose } = options;
  const head = ["KEEPER", "STATE", "COPY", "QUOTA", ...(verbose ? ["ADDRESSES"] : [])];
  const rows = keepers.map((keeper) => [
    verbose ? toHex(keeper.peer) : shortHex(keeper.peer),
    keeper.live ? "online" : "offline",
    keeper.summary === undefined ? copyText(keeper) : escapeText(keeper.summary),
    quotaText(keeper),
    ...(verbose ? [escapeText(keeper.addresses.join(" "))] : []),
  ]);
  return alignRows([head.map((label) => paint("title", label)), ...rows]);
}

function copyText({ lackedCount, lackedFileCount }: daemon.Keeper): string {
  const lacked = [
    ...(lackedCount > 0n ? [counted(lackedCount, "write")] : []),
    ...(lackedFileCount > 0 ? [counted(lackedFileCount, "file")] : []),
  ];
  return lacked.length === 0 ? "has everything" : `lacks ${lacked.join(" and ")}`;
}

function quotaText({ quota }: daemon.Keeper): string {
  if (quota === undefined) return "-";
  const remark = quota.usedSize < quota.size ? " (takes no writes)" : " (full)";
  return `${sizeText(quota.usedSize)} of ${sizeText(quota.size)}${quota.full ? remark : ""}`;
}
