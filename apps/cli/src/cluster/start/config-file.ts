/** Reads etcd's configuration file. Its keys are the names of flags, except in the sections for TLS. */
import { parse } from "yaml";
import { UsageError } from "../../errors.ts";
import { readNamed } from "../client.ts";
import { findEtcdFlag, type EtcdFlag } from "./etcd-flags.ts";
import type { Setting } from "./settings.ts";

/** For each section, the prefixes that turn its keys into flags. */
const SECTIONS: ReadonlyMap<string, readonly string[]> = new Map([
  ["client-transport-security", ["", "client-cert-"]],
  ["peer-transport-security", ["peer-", "peer-cert-"]],
  ["socket-options", ["socket-"]],
]);

interface Entry {
  readonly key: string;
  readonly flag: EtcdFlag | undefined;
  readonly value: unknown;
}

export function readConfigFile(path: string): { known: Setting[]; unknown: string[] } {
  const entries = Object.entries(parseFile(path)).flatMap(([key, value]) => entriesOf(key, value));
  const known = entries.flatMap(({ key, flag, value }) => {
    const origin = `${key} in ${path}`;
    return flag === undefined ? [] : [{ name: flag.name, text: textOf(value, flag, origin), origin }];
  });
  return { known, unknown: entries.filter(({ flag }) => flag === undefined).map(({ key }) => key) };
}

function parseFile(path: string): object {
  const text = Buffer.from(readNamed(path, "--config-file")).toString();
  let content: unknown;
  try {
    // As in etcd, the last of two equal keys counts.
    content = parse(text, { intAsBigInt: true, uniqueKeys: false, merge: true, logLevel: "error" }) ?? {};
  } catch (error) {
    const [why] = (error as Error).message.split(":\n");
    throw new UsageError(`${path} is not valid YAML: ${why}`);
  }
  if (isMapping(content)) return content;
  throw new UsageError(`${path} is not a configuration file: write lines of the form "name: value"`);
}

function entriesOf(key: string, value: unknown): Entry[] {
  const prefixes = SECTIONS.get(key);
  if (prefixes === undefined) return [{ key, flag: findEtcdFlag(key), value }];
  if (value === null) return [];
  if (!isMapping(value))
    throw new UsageError(`${key} is a section: indent its settings on the lines below it`);
  return Object.entries(value).map(([inner, innerValue]) => ({
    key: `${key}.${inner}`,
    flag: prefixes.map((prefix) => findEtcdFlag(prefix + inner)).find((flag) => flag !== undefined),
    value: innerValue,
  }));
}

/** Returns the value as it would be written after the flag. */
function textOf(value: unknown, flag: EtcdFlag, origin: string): string {
  if (value === null) return "";
  if (Array.isArray(value)) return value.map((each) => textOf(each, flag, origin)).join(",");
  if (isMapping(value)) throw new UsageError(`${origin} must be a value, not a section`);
  if (typeof value === "bigint" && flag.value === "DURATION") return `${value}ns`;
  const text = (value as string | bigint | number | boolean).toString();
  if (flag.value !== undefined) return text;
  // etcd reads YAML 1.1, which has more words for true and false.
  return text.replace(/^(y|yes|on)$/i, "true").replace(/^(n|no|off)$/i, "false");
}

function isMapping(value: unknown): value is object {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
