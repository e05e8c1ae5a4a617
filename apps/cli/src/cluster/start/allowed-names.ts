/** Restricts the certificates that a member accepts to some names, beyond the check of their CA. */
import type { X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import { UsageError } from "../../errors.ts";
import type { Settings } from "./settings.ts";

type Admits = (certificate: X509Certificate | undefined) => boolean;

/** Returns undefined if all names are allowed. */
export function allowedNames(settings: Settings, side: "client" | "peer"): Admits | undefined {
  const [byName, byHost] = [`${side}-cert-allowed-cn`, `${side}-cert-allowed-hostname`];
  settings.refuseBoth(byName, byHost);
  const [names, hosts] = [settings.list(byName), settings.list(byHost)];
  if (names.length + hosts.length === 0) return undefined;
  const ca = side === "peer" ? "peer-trusted-ca-file" : "trusted-ca-file";
  if (settings.value(ca) === undefined) {
    throw new UsageError(`${settings.origin(names.length > 0 ? byName : byHost)} needs --${ca}`);
  }
  return (certificate) =>
    certificate !== undefined &&
    (names.some((name) => name === certificate.toLegacyObject().subject?.CN) ||
      hosts.some((host) => isFor(certificate, host)));
}

/** As in Go, only alternative names count. */
function isFor(certificate: X509Certificate, host: string): boolean {
  const found =
    isIP(host) === 0
      ? certificate.checkHost(host, { subject: "never", partialWildcards: false })
      : certificate.checkIP(host);
  return found !== undefined;
}
