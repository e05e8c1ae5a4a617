/**
 * Logs the events of a node to stderr, one line each: text for people, JSON for programs.
 */
import type { Log, LogLevel } from "@lattice/model";
import { hideTokens } from "@lattice/model/internal/pasted";
import { streamOutput } from "./log-output.ts";
import { oneLine } from "../print/text.ts";
import type { World } from "../world.ts";

export const LOG_LEVELS = ["error", "warn", "info", "debug"] as const satisfies readonly LogLevel[];
export const LOG_FORMATS = ["text", "json"] as const;

export type LogFormat = (typeof LOG_FORMATS)[number];

export interface LogOptions {
  /** The least important level that is shown. */
  readonly level: LogLevel;
  /** Default: text on a terminal, JSON otherwise. */
  readonly format: LogFormat | undefined;
}

export function openLog({ errors }: Pick<World, "errors">, { level: least, format }: LogOptions): Log {
  const shown = new Set(LOG_LEVELS.slice(0, LOG_LEVELS.indexOf(least) + 1));
  const write = (format ?? (errors.isTTY === true ? "text" : "json")) === "json" ? jsonLine : textLine;
  const output = streamOutput(errors, (message) =>
    write({ time: new Date(), level: "warn", message, fields: {} }),
  );
  return (level, message, fields = {}) => {
    if (shown.has(level)) output(hideTokens(write({ time: new Date(), level, message, fields })));
  };
}

interface Entry {
  readonly time: Date;
  readonly level: LogLevel;
  readonly message: string;
  readonly fields: NonNullable<Parameters<Log>[2]>;
}

function jsonLine({ time, level, message, fields }: Entry): string {
  return JSON.stringify({ time: time.toISOString(), level, message, ...fields });
}

function textLine({ time, level, message, fields }: Entry): string {
  const { text, ...named } = fields;
  const words = [time.toISOString(), level.padEnd(5), oneLine(message)];
  if (text !== undefined) words.push(oneLine(String(text)));
  for (const [name, value] of Object.entries(named)) {
    if (value !== undefined) words.push(`${name}=${quoted(oneLine(String(value)))}`);
  }
  return words.join(" ");
}

function quoted(text: string): string {
  return /[\s"=]/.test(text) || text === "" ? JSON.stringify(text) : text;
}
