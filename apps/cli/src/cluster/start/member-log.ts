/** Where a member logs, and how much. */
import { closeSync, openSync } from "node:fs";
import type { Log, LogLevel } from "@lattice/cluster";
import type { Context } from "../../line/context.ts";
import { APPEND, fileOutput, streamOutput, type WriteLine } from "../../process/log-output.ts";
import { oneLine } from "../../print/text.ts";
import type { Settings } from "./settings.ts";

const WORDS = { info: "note", warn: "warning", error: "error" } as const;
const LEVELS = ["debug", "info", "warn", "error", "dpanic", "panic", "fatal"] as const;
const STREAMS: ReadonlyMap<string, string> = new Map([
  ...["default", "/dev/stderr", "systemd/journal"].map((name) => [name, "stderr"] as const),
  ["/dev/stdout", "stdout"],
]);

/** Errors that are printed on stderr are added to `reported`. They end the member, so every level includes them. */
export function memberLog(context: Context, settings: Settings, reported: Set<string>): Log {
  const { output, errors } = context.session.options.streams!;
  const least = LEVELS.indexOf(settings.choice("log-level", LEVELS) ?? "info");
  const isJson = settings.choice("log-format", ["json", "console"]) === "json" || context.output.json;
  const lineOf = (level: LogLevel, text: string): string => {
    const time = new Date().toISOString();
    return isJson ? JSON.stringify({ time, level, text }) : `${time} ${WORDS[level]}: ${text}`;
  };
  const dropped = (text: string): string => lineOf("warn", text);
  const toStderr = streamOutput(errors, dropped);
  const listed = settings.list("log-outputs").map((target) => STREAMS.get(target) ?? target);
  const targets = new Set(listed.length === 0 ? ["stderr"] : listed);
  const writers = Array.from(targets, (target): WriteLine => {
    if (target === "stderr") return toStderr;
    if (target === "stdout") return streamOutput(output, dropped);
    requireWritable(settings, target);
    return fileOutput(target, dropped, targets.has("stderr") ? undefined : toStderr);
  });
  return (level, given) => {
    if (level !== "error" && LEVELS.indexOf(level) < least) return;
    const text = oneLine(given);
    if (level === "error" && targets.has("stderr")) reported.add(text);
    const line = lineOf(level, text);
    for (const write of writers) write(line);
  };
}

function requireWritable(settings: Settings, path: string): void {
  try {
    closeSync(openSync(path, APPEND));
  } catch (error) {
    // A full disk, or a named pipe without a reader, may work later.
    if (["ENOSPC", "ENXIO"].includes((error as NodeJS.ErrnoException).code ?? "")) return;
    throw settings.invalid("log-outputs", "cannot be written; check its directory", path);
  }
}
