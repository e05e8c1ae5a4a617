/**
 * Collects the settings of a member. With `--data`, it is started in our own way, and only flags count. Otherwise one
 * of etcd's flags or variables selects etcd's defaults, and its order: a file replaces flags and variables, and a
 * setting cannot be both a flag and a variable.
 */
import { UsageError } from "../../errors.ts";
import type { Environment } from "../../world.ts";
import { findEtcdFlag } from "./etcd-flags.ts";
import { checkStrictly, isOwnFlag } from "./flag-words.ts";
import { Settings, type Setting } from "./settings.ts";
import { refuseLost, refuseMisspelt, refuseUnknownKeys } from "./ignored-settings.ts";

/** Images and scripts set these for other purposes. */
const OTHER_VARIABLES: ReadonlySet<string> = new Set(["ETCD_VERSION", "ETCD_UNSUPPORTED_ARCH"]);
/** The systemd units of Debian and others always set these, also for a member with a file. */
const PACKAGE_VARIABLES: ReadonlySet<string> = new Set(["ETCD_NAME", "ETCD_DATA_DIR"]);

export async function readSettings(flags: readonly Setting[], env: Environment): Promise<Settings> {
  const { known: variables, unknown } = readVariables(env);
  const mentionsEtcd =
    variables.length > 0 || flags.some(({ name }) => name === "like-etcd" || !isOwnFlag(name));
  if (!mentionsEtcd || flags.some(({ name }) => name === "data")) return ownSettings(flags, variables);
  const path = [...variables, ...flags].findLast(
    ({ name, text }) => name === "config-file" && text !== "",
  )?.text;
  if (path !== undefined) return await fileSettings(path, [...variables, ...flags]);
  for (const variable of variables) refuseShadowed(variable, flags);
  refuseMisspelt(unknown, [...variables, ...flags]);
  const warnings = listing("unknown variables are ignored", originsOf(unknown));
  return new Settings([...variables, ...flags], { isLikeEtcd: true, warnings });
}

function ownSettings(flags: readonly Setting[], variables: readonly Setting[]): Settings {
  checkStrictly(flags);
  if (flags.some(({ name }) => name === "config-file")) {
    throw new UsageError("use either --data or --config-file, not both; the file can set data-dir");
  }
  refuseLost(
    variables,
    flags,
    "because --data turns etcd's variables off: use its flag or --data-dir, or unset it",
  );
  const warnings = listing("with --data, etcd's variables are ignored", originsOf(variables));
  return new Settings(flags, { isLikeEtcd: false, warnings });
}

async function fileSettings(path: string, others: readonly Setting[]): Promise<Settings> {
  const { readConfigFile } = await import("./config-file.ts");
  const { known, unknown } = readConfigFile(path);
  const own = others.filter(({ name }) => findEtcdFlag(name) === undefined);
  const replaced = others.filter((each) => !own.includes(each) && each.name !== "config-file");
  const counted = [...known, ...own];
  refuseUnknownKeys(unknown);
  const lost = replaced.filter(({ origin }) => !PACKAGE_VARIABLES.has(origin));
  refuseLost(
    lost,
    counted,
    `because ${path} replaces flags and variables: move it into the file, or remove it`,
  );
  const warnings = listing(`${path} replaces flags and variables, so these are ignored`, originsOf(replaced));
  return new Settings(counted, { isLikeEtcd: true, warnings });
}

function readVariables(env: Environment): { known: Setting[]; unknown: Setting[] } {
  const known: Setting[] = [];
  const unknown: Setting[] = [];
  for (const [origin, text = ""] of Object.entries(env)) {
    if (!origin.startsWith("ETCD_") || text === "" || OTHER_VARIABLES.has(origin)) continue;
    const name = origin.slice("ETCD_".length).toLowerCase().replaceAll("_", "-");
    const flag = findEtcdFlag(name);
    if (flag === undefined) unknown.push({ name, text, origin });
    else known.push({ name: flag.name, text, origin });
  }
  return { known, unknown };
}

function refuseShadowed(variable: Setting, flags: readonly Setting[]): void {
  const flag = flags.find(({ name }) => name === variable.name);
  if (flag !== undefined)
    throw new UsageError(`${variable.origin} and ${flag.origin} are both set: remove one`);
}

function originsOf(settings: readonly Setting[]): string[] {
  return settings.map(({ origin }) => origin);
}

function listing(text: string, names: readonly string[]): string[] {
  return names.length === 0 ? [] : [`${text}: ${names.join(", ")}`];
}
