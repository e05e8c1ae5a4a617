/** The flags for the log of a node or a keeper. */
import { UsageError } from "../errors.ts";
import { LOG_FORMATS, LOG_LEVELS, type LogOptions } from "../process/log.ts";
import type { Environment } from "../world.ts";
import type { Flag, FlagValues } from "./flags.ts";

export const LOG_FLAGS: readonly Flag[] = [
  { name: "log-level", value: "LEVEL", help: `log level: ${LOG_LEVELS.join(", ")}` },
  { name: "log-format", value: "FORMAT", help: "text or json (text in a terminal, otherwise json)" },
];

/** `isQuiet` logs only errors, unless the user has chosen a level or a format. */
export function logSettings(
  { values }: Pick<FlagValues, "values">,
  env: Environment,
  { isQuiet = false } = {},
): LogOptions {
  const level = values.get("log-level")?.[0] ?? (env["LATTICE_LOG_LEVEL"] || undefined);
  const format = values.get("log-format")?.[0] ?? (env["LATTICE_LOG_FORMAT"] || undefined);
  const defaultLevel = isQuiet && format === undefined ? "error" : "info";
  return {
    level: oneOf(LOG_LEVELS, level, "log level") ?? defaultLevel,
    format: oneOf(LOG_FORMATS, format, "log format"),
  };
}

function oneOf<T extends string>(known: readonly T[], text: string | undefined, what: string): T | undefined {
  if (text === undefined) return undefined;
  const found = known.find((each) => each === text);
  if (found !== undefined) return found;
  throw new UsageError(`"${text}" is not a ${what}; use one of ${known.join(", ")}`);
}
