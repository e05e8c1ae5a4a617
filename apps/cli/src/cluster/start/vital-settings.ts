/**
 * A setting is vital if it decides which cluster a member belongs to, or who may use it. A setting that would be ignored
 * normally causes a warning, but a vital one stops the start.
 */
import { nearest } from "@lattice/model";
import { UsageError } from "../../errors.ts";
import { ETCD_FLAGS, findEtcdFlag } from "./etcd-flags.ts";
import { parseGoBoolean } from "./go-values.ts";
import type { Setting } from "./settings.ts";

const VITAL: ReadonlySet<string> = new Set([
  ...["name", "data-dir", "config-file", "force-new-cluster", "proxy", "initial-advertise-peer-urls"],
  ...["initial-cluster", "initial-cluster-state", "initial-cluster-token"],
  ...["discovery", "discovery-srv", "discovery-endpoints", "discovery-token"],
  ...["auth-token", "host-whitelist", "cipher-suites", "tls-min-version"],
  ...["client-cert-allowed-hostname", "peer-cert-allowed-hostname", "peer-cert-allowed-cn"],
  ...["client-crl-file", "peer-crl-file"],
  ...["cert-file", "key-file", "trusted-ca-file", "client-cert-auth", "auto-tls"].flatMap((name) => [
    name,
    `peer-${name}`,
  ]),
]);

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
  "initial-advertise-peer-urls": ["peer", "advertise-peer"],
  "initial-cluster": ["initial", "join"],
  "initial-cluster-state": ["initial", "join"],
  "initial-cluster-token": ["token", "join"],
};

/** In a file, an unknown key with one of these words is probably meant to be vital. */
const VITAL_WORDS =
  /cluster|discovery|security|tls|cert|crl|auth|allowed|whitelist|ca-?file|\.(name|data-dir)$/i;

/** Throws if one of the `lost` settings is vital, and none of those that count decides the same. */
export function refuseLost(lost: readonly Setting[], counted: readonly Setting[], advice: string): void {
  const vital = lost.find((setting) => isVital(setting) && !isDecided(setting.name, counted));
  if (vital !== undefined) throw new UsageError(`${vital.origin} would be ignored, ${advice}`);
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

/** Throws if an unknown key of a file looks like a vital one. */
export function refuseUnknownKeys(unknown: readonly Setting[], counted: readonly Setting[]): void {
  for (const setting of unknown) {
    const meant = vitalMeantBy(setting, counted);
    if (meant === undefined && (isOff(setting) || !VITAL_WORDS.test(setting.name))) continue;
    const advice = meant === undefined ? "correct or remove it" : `did you mean "${meant}"?`;
    throw new UsageError(
      `${setting.origin} is not a known setting, and may be meant to define or protect the cluster; ${advice}`,
    );
  }
}

function vitalMeantBy({ name, text, origin }: Setting, counted: readonly Setting[]): string | undefined {
  const meant = nearest(
    name,
    ETCD_FLAGS.map((flag) => flag.name),
  );
  if (meant === undefined || isOff({ name, text, origin })) return undefined;
  // A name with another whole word, such as `initial-cluster-size`, is not a typing error.
  const lastWord = (each: string): string => each.slice(each.lastIndexOf("-") + 1);
  const hasSameParts = name.split("-").length === meant.split("-").length;
  const isTypo = hasSameParts
    ? nearest(lastWord(name), [lastWord(meant)]) !== undefined
    : Math.abs(name.length - meant.length) <= 2;
  return isTypo && isVital({ name: meant, text, origin }) && !isDecided(meant, counted) ? meant : undefined;
}

function isVital(setting: Setting): boolean {
  return VITAL.has(setting.name) && !isOff(setting) && setting.text !== DEFAULTS[setting.name];
}

function isDecided(name: string, counted: readonly Setting[]): boolean {
  const names = [name, ...(OWN_FLAGS[name] ?? [])];
  return counted.some((setting) => names.includes(setting.name) && !isOff(setting));
}

/** A name or a path can be `0` or `f`. */
function isOff({ name, text }: Setting): boolean {
  return text === "" || (findEtcdFlag(name)?.value === undefined && parseGoBoolean(text) === false);
}
