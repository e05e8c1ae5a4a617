/** Reads etcd's configuration file. Its keys are the names of flags, except in sections. As in etcd, case is ignored. */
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

export function readConfigFile(path: string): { known: Setting[]; unknown: Setting[] } {
  const entries = Object.entries(parseFile(path)).flatMap(([key, value]) =>
    entriesOf(key.toLowerCase(), value),
  );
  const known = entries.flatMap(({ key, flag, value }) => {
    const origin = `${key} in ${path}`;
    return flag === undefined ? [] : [{ name: flag.name, text: textOf(value, flag, origin), origin }];
  });
  const unknown = entries
    .filter(({ flag }) => flag === undefined)
    .map(({ key, value }) => ({ name: key, text: contentOf(value), origin: `${key} in ${path}` }));
  return { known, unknown };
}

function parseFile(path: string): object {
  const text = Buffer.from(readNamed(path, "--config-file")).toString();
  let content: unknown;
  try {
    // Two equal keys are an error, because a second section would replace the first with all that it protects.
    content = parse(text, { intAsBigInt: true, merge: true, logLevel: "error" }) ?? {};
  } catch (error) {
    const [why] = (error as Error).message.split(":\n");
    throw new UsageError(`${path} is not valid YAML: ${why}`);
  }
  if (isMapping(content)) return content;
  throw new UsageError(`${path} is not a configuration file: write lines of the form "name: value"`);
}

function entriesOf(key: string, value: unknown): Entry[] {
  if (key === "discovery-config") return discoveryEntries(key, value);
  const prefixes = SECTIONS.get(key);
  if (prefixes === undefined)
    return findEtcdFlag(key) ? [{ key, flag: findEtcdFlag(key), value }] : unknownEntries(key, value);
  if (value === null) return [];
  if (!isMapping(value))
    throw new UsageError(`${key} is a section: indent its settings on the lines below it`);
  // This restriction has no flag, and ignoring it would admit more clients.
  if (key === "client-transport-security" && [value["allowed-cn"] ?? []].flat().some((name) => name !== "")) {
    throw new UsageError(
      `${key}.allowed-cn is not supported: use allowed-hostname, or users with these names`,
    );
  }
  return Object.entries(value)
    .filter(([inner]) => !isSuperfluous(`${key}.${inner}`, value))
    .map(([inner, innerValue]) => ({
      key: `${key}.${inner}`,
      flag: prefixes
        .map((prefix) => findEtcdFlag(prefix + inner.toLowerCase()))
        .find((flag) => flag !== undefined),
      value: innerValue,
    }));
}

/** The keys of an unknown section are judged one by one. */
function unknownEntries(key: string, value: unknown): Entry[] {
  if (!isMapping(value)) return [{ key, flag: undefined, value }];
  return Object.entries(value).flatMap(([inner, each]) => unknownEntries(`${key}.${inner}`, each));
}

/** etcd accepts the first without effect. The second is the name that `trusted-ca-file` had before 3.4. */
function isSuperfluous(key: string, section: Readonly<Record<string, unknown>>): boolean {
  if (key === "client-transport-security.skip-client-san-verification") return true;
  return key.endsWith(".ca-file") && contentOf(section["trusted-ca-file"]) !== "";
}

/** A token or endpoints turn discovery on, at any depth of the section. The other keys only tune it. */
function discoveryEntries(key: string, value: unknown): Entry[] {
  if (isMapping(value))
    return Object.entries(value).flatMap(([inner, each]) => discoveryEntries(`${key}.${inner}`, each));
  const isTuning = /\.(secure|auth)(\.|$)|time(out)?$/i.test(key);
  return isTuning || contentOf(value) === ""
    ? []
    : [{ key, flag: findEtcdFlag("discovery-endpoints"), value }];
}

/** Everything in a value that is not empty, zero or false. */
function contentOf(value: unknown): string {
  if (typeof value === "object" && value !== null) return Object.values(value).map(contentOf).join("");
  const text = (value as string | bigint | number | boolean | null | undefined)?.toString() ?? "";
  return /^(0|false|no?|off)$/i.test(text) ? "" : text;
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

function isMapping(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
