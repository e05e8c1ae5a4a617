/** The versions of TLS and the cipher suites that a member allows. */
import { getCiphers } from "node:tls";
import type { ClientAddress } from "@lattice/cluster";
import { UsageError } from "../../errors.ts";
import type { Settings } from "./settings.ts";

type TlsPolicy = NonNullable<NonNullable<ClientAddress["tls"]>["policy"]>;

const VERSIONS = { "TLS1.2": "TLSv1.2", "TLS1.3": "TLSv1.3" } as const;
/** As in Go, these cannot be turned off. */
const SUITES_OF_1_3 = ["TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256"];

export function tlsPolicy(settings: Settings): TlsPolicy {
  const version = (name: string) => settings.choice(name, ["TLS1.2", "TLS1.3"]);
  const names = settings.list("cipher-suites");
  const suites = names.flatMap((name) => suitesOf12(settings, name));
  const needs13 = names.length > 0 && suites.length === 0;
  const minVersion = VERSIONS[needs13 ? "TLS1.3" : (version("tls-min-version") ?? "TLS1.2")];
  const maxVersion = VERSIONS[version("tls-max-version") ?? "TLS1.3"];
  if (minVersion > maxVersion) {
    const other = needs13 ? "cipher-suites" : "tls-min-version";
    throw new UsageError(
      `${settings.origin(other)} allows only TLS 1.3: raise ${settings.origin("tls-max-version")}`,
    );
  }
  const ciphers = [...SUITES_OF_1_3, ...suites].join(":");
  return { minVersion, maxVersion, ...(suites.length > 0 && { ciphers }) };
}

/** Translates an IANA name into OpenSSL's. */
function suitesOf12(settings: Settings, name: string): string[] {
  // Node no longer has RC4 and 3DES, so a list that allows them just allows less.
  if (SUITES_OF_1_3.includes(name) || /^TLS_\w+_WITH_(RC4|3DES)_\w+$/.test(name)) return [];
  const suite = name
    .replace(/^TLS_(RSA_)?/, "")
    .replace(/WITH_|CBC_/g, "")
    .replace(/AES_(\d+)/, "AES$1")
    .replace(/POLY1305_SHA256$/, "POLY1305")
    .replaceAll("_", "-");
  if (/^TLS_\w+_WITH_/.test(name) && getCiphers().includes(suite.toLowerCase())) return [suite];
  const problem = "is not a known cipher suite; write a name such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";
  throw settings.invalid("cipher-suites", problem, name);
}
