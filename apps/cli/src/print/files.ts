/** Formats the reply of `store files`. */
import { counted, sizeText } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { shortHex } from "@lattice/model/internal/short-form";
import { plainPaint } from "./paint.ts";
import type { RenderOptions } from "./reply.ts";
import { alignRows } from "./table.ts";
import { escapeText } from "./text.ts";
import { bytesText } from "./value.ts";

export function fileLines(reply: daemon.ListFilesReply, options: RenderOptions): string[] {
  const { paint = plainPaint } = options;
  const head = ["NAME", "FILE", "SIZE", "HERE", "ALSO ON"].map((title) => paint("title", title));
  const rows = reply.files.map((file) => rowOf(file, options)).sort(([a], [b]) => a!.localeCompare(b!));
  const onlyHere = reply.onlyHereCount === 0 ? "" : `, ${reply.onlyHereCount} only here`;
  const unused = reply.unusedSize === 0n ? "" : `, of which ${sizeText(reply.unusedSize)} is unused`;
  const totals = alignRows([
    [paint("faint", "files"), `${counted(reply.fileCount, "file")}, ${reply.hereCount} here${onlyHere}`],
    [paint("faint", "space"), `${sizeText(reply.storedSize)}${unused}`],
    [paint("faint", "fetch"), escapeText(reply.fetch)],
  ]);
  return rows.length === 0 ? totals : [...alignRows([head, ...rows]), ...totals];
}

function rowOf(
  { file, names, heldSize, here, holders }: daemon.StoredFile,
  options: RenderOptions,
): string[] {
  const { paint = plainPaint } = options;
  const part = heldSize === 0n ? "no" : `${(100n * heldSize) / file!.size}%`;
  const nobody = here ? paint("warning", "only here") : "unknown";
  return [
    names.map((name) => bytesText(name, { ...options, inline: true })).join(", ") || "-",
    shortHex(file!.hash),
    sizeText(file!.size),
    here ? "yes" : part,
    holders.map(escapeText).join(", ") || nobody,
  ];
}
