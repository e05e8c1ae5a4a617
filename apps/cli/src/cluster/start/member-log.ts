/** Where a member logs, and how much. */
import { appendFileSync } from "node:fs";
import type { Log, LogLevel } from "@lattice/cluster";
import type { Context } from "../../context.ts";
import { oneLine } from "../../print/text.ts";
import type { Settings } from "./settings.ts";

const WORDS = { info: "note", warn: "warning", error: "error" } as const;
const LEVELS = ["debug", "info", "warn", "error", "dpanic", "panic", "fatal"] as const;
const TO_STDERR: ReadonlySet<string> = new Set(["default", "stderr", "/dev/stderr", "systemd/journal"]);

export interface MemberLog {
  readonly log: Log;
  /** Logs a note that needs no `--verbose`. */
  readonly note: (text: string) => void;
}

/** Errors that are printed on stderr are added to `told`. They end the member, so every level includes them. */
export function memberLog(context: Context, settings: Settings, told: Set<string>): MemberLog {
  const wanted = settings.choice("log-level", LEVELS);
  const isJson = settings.choice("log-format", ["json", "console"]) === "json" || context.output.json;
  const targets = settings.list("log-outputs").map((target) => (TO_STDERR.has(target) ? "stderr" : target));
  const unique = new Set(targets.length === 0 ? ["stderr"] : targets);
  const writers = [...unique].map((target) => writerOf(context, settings, target));
  const write = (level: LogLevel, text: string): void => {
    if (level !== "error" && LEVELS.indexOf(level) < LEVELS.indexOf(wanted ?? "info")) return;
    const line = oneLine(text);
    if (level === "error" && unique.has("stderr")) told.add(line);
    for (const writer of writers)
      writer(isJson ? JSON.stringify({ level, text: line }) : `${WORDS[level]}: ${line}`);
  };
  const hasNotes = wanted !== undefined || settings.isLikeEtcd || context.output.verbose;
  return {
    log: (level, text) => (level === "info" && !hasNotes ? undefined : write(level, text)),
    note: (text) => write("info", text),
  };
}

function writerOf({ session }: Context, settings: Settings, target: string): (line: string) => void {
  const { console } = session.options;
  if (target === "stderr") return (line) => console.err(line);
  if (target === "stdout" || target === "/dev/stdout") return (line) => console.out(line);
  if (!append(target, ""))
    throw settings.invalid("log-outputs", "cannot be written; check its directory", target);
  return (line) => {
    const time = new Date().toISOString();
    const timed = line.startsWith("{") ? `{"time":"${time}",${line.slice(1)}` : `${time} ${line}`;
    if (!append(target, `${timed}\n`)) console.err(line);
  };
}

/** A member logs little. Opening the file each time lets logrotate move it. */
function append(path: string, text: string): boolean {
  try {
    appendFileSync(path, text);
    return true;
  } catch {
    return false;
  }
}
