/** Stops the start for settings that would be ignored although they ask for something. */
import { didYouMean, nearest } from "@lattice/model";
import { UsageError } from "../../errors.ts";
import { ETCD_FLAGS, findEtcdFlag } from "./etcd-flags.ts";
import { parseGoBoolean } from "./go-values.ts";
import type { Setting } from "./settings.ts";

/** The settings that decide which cluster a member belongs to, or who may use it. */
const VITAL: ReadonlySet<string> = new Set([
  ...["name", "data-dir", "config-file", "force-new-cluster", "proxy", "initial-advertise-peer-urls"],
  ...["initial-cluster", "initial-cluster-state", "initial-cluster-token"],
  ...["discovery", "discovery-srv", "discovery-endpoints", "discovery-token"],
  ...[
    "auth-token",
    "auth-token-ttl",
    "bcrypt-cost",
    "enable-grpc-gateway",
    "host-whitelist",
    "cipher-suites",
    "tls-min-version",
  ],
  ...["client-cert-allowed-hostname", "peer-cert-allowed-hostname", "peer-cert-allowed-cn"],
  ...["client-crl-file", "peer-crl-file"],
  ...["cert-file", "key-file", "trusted-ca-file", "client-cert-auth", "auto-tls"].flatMap((name) => [
    name,
    `peer-${name}`,
  ]),
]);

/** Bitnami's scripts, which its Helm chart runs, always set this variable for their own use. */
const SET_BY_SCRIPTS: string = "conf-file";

const FLAG_NAMES: readonly string[] = ETCD_FLAGS.map(({ name }) => name);

/** Values that ask for what a member does anyway. */
const DEFAULTS: Readonly<Record<string, string>> = {
  ...{
    name: "default",
    proxy: "off",
    "initial-cluster-state": "new",
    "initial-cluster-token": "etcd-cluster",
  },
  ...{ "auth-token": "simple", "host-whitelist": "*", "tls-min-version": "TLS1.2" },
};

/** Our own flags that decide the same. */
const OWN_FLAGS: Readonly<Record<string, readonly string[]>> = {
  "data-dir": ["data"],
  "listen-client-urls": ["client"],
  "listen-peer-urls": ["peer"],
  "advertise-client-urls": ["client", "advertise-client"],
  "initial-advertise-peer-urls": ["peer", "advertise-peer"],
  "initial-cluster": ["initial", "join"],
  "initial-cluster-state": ["initial", "join"],
  "initial-cluster-token": ["token", "join"],
};

/** Throws if one of the `lost` settings asks for something, and none of those that count decides the same. */
export function refuseLost(lost: readonly Setting[], counted: readonly Setting[], advice: string): void {
  const wanted = lost.find((setting) => hasEffect(setting) && !isDecided(setting.name, counted));
  if (wanted !== undefined) throw new UsageError(`${wanted.origin} would be ignored, ${advice}`);
}

/** Throws if an unknown variable looks like a vital one. Scripts and Kubernetes set many others that start with `ETCD_`. */
export function refuseMisspelt(unknown: readonly Setting[], counted: readonly Setting[]): void {
  for (const setting of unknown) {
    const meant = vitalMeantBy(setting, counted);
    if (meant === undefined) continue;
    const variable = `ETCD_${meant.toUpperCase().replaceAll("-", "_")}`;
    throw new UsageError(
      `${setting.origin} is not a known variable; did you mean ${variable}? Correct or unset it`,
    );
  }
}

/** Throws for an unknown key of a file. Programs that write such files leave empty keys in sections, and those pass. */
export function refuseUnknownKeys(unknown: readonly Setting[]): void {
  const key = unknown.find(({ name, text }) => text !== "" || !name.includes("."));
  if (key === undefined) return;
  const advice = didYouMean(key.name, FLAG_NAMES) || "; correct or remove it";
  throw new UsageError(`${key.origin} is not a known setting${advice}`);
}

function vitalMeantBy({ name, text, origin }: Setting, counted: readonly Setting[]): string | undefined {
  const meant = nearest(name, FLAG_NAMES);
  if (meant === undefined || name === SET_BY_SCRIPTS) return undefined;
  // A name with another whole word, such as `initial-cluster-size`, is not a typing error.
  const lastWord = (each: string): string => each.slice(each.lastIndexOf("-") + 1);
  const hasSameParts = name.split("-").length === meant.split("-").length;
  const isTypo = hasSameParts
    ? nearest(lastWord(name), [lastWord(meant)]) !== undefined
    : Math.abs(name.length - meant.length) <= 2;
  const isVital = VITAL.has(meant) && hasEffect({ name: meant, text, origin });
  return isTypo && isVital && !isDecided(meant, counted) ? meant : undefined;
}

function hasEffect(setting: Setting): boolean {
  const { name, text } = setting;
  return findEtcdFlag(name)?.support !== "ignored" && !isUnset(setting) && text !== DEFAULTS[name];
}

function isDecided(name: string, counted: readonly Setting[]): boolean {
  const names = [name, ...(OWN_FLAGS[name] ?? [])];
  return counted.some((setting) => names.includes(setting.name) && !isUnset(setting));
}

/** Whether a setting is empty, or a switch in its usual position. A name or a path can be `0` or `f`. */
function isUnset({ name, text }: Setting): boolean {
  const isOnByDefault = name === "enable-grpc-gateway";
  return text === "" || (findEtcdFlag(name)?.value === undefined && parseGoBoolean(text) === isOnByDefault);
}
