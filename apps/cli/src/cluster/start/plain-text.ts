/** Decides where a member may listen without TLS: on this machine, or at an address that is written with `http://`. */
import { isIPv4 } from "node:net";
import { canonicalHost } from "@lattice/cluster/internal/url-host";
import { UsageError } from "../../errors.ts";
import type { Settings } from "./settings.ts";
import { addressText, hostAndPort, isSocket, urlText, type Address, type Url } from "./urls.ts";

export type Side = "client" | "peer";

const TLS_FLAGS: Readonly<Record<Side, string>> = {
  client: "--cert-file and --key-file",
  peer: "--peer-cert-file, --peer-key-file and --peer-trusted-ca-file",
};

/** The settings that protect only addresses with TLS. */
const TLS_FILES: Readonly<Record<Side, readonly string[]>> = {
  client: ["cert-file", "trusted-ca-file"],
  peer: ["peer-cert-file", "peer-trusted-ca-file", "peer-client-cert-file"],
};
const TLS_SWITCHES: Readonly<Record<Side, readonly string[]>> = {
  client: ["client-cert-auth", "auto-tls"],
  peer: ["peer-client-cert-auth", "peer-auto-tls"],
};

/** Reads the value of `--client` or `--peer`. Without a scheme, the address uses TLS if the member has a certificate. */
export function ownUrl(text: string, { side, hasTls }: { side: Side; hasTls: boolean }): Url {
  const address = hostAndPort(text);
  const isPlain = text.startsWith("http://");
  if (isPlain && hasTls)
    throw new UsageError(
      `--${side} ${text} has no TLS, but the member has a certificate: write https://, or remove the certificate`,
    );
  if (hasTls || /^(https|unixs):/.test(text)) return { ...address, isTls: true };
  const url = { ...address, isTls: false };
  if (isPlain || isOnThisMachine(address)) return url;
  throw new UsageError(
    `--${side} ${addressText(address)} would let anyone on the network read and write the cluster: ` +
      `add ${TLS_FLAGS[side]} for TLS, or write --${side} ${urlText(url)} if you trust the network`,
  );
}

/** Throws if a setting asks for TLS, and none of `urls` uses it. Warns if only some of them do. */
export function checkTlsIsUsed(settings: Settings, side: Side, urls: readonly Url[]): void {
  const asking =
    TLS_FILES[side].find((name) => settings.value(name) !== undefined) ??
    TLS_SWITCHES[side].find((name) => settings.has(name));
  const plain = urls.filter(({ isTls }) => !isTls).map(urlText);
  if (asking === undefined || plain.length === 0) return;
  const who = side === "client" ? "clients" : "members";
  const open = `${who} need neither TLS nor a certificate at ${plain.join(", ")}`;
  if (plain.length === urls.length) {
    throw new UsageError(
      `${settings.origin(asking)} would have no effect, because ${open}: listen at an https:// address, or remove it`,
    );
  }
  settings.warnings.push(open);
}

/** Any other name than `localhost` may lead to the network, now or later. */
function isOnThisMachine(address: Address): boolean {
  const host = canonicalHost(address.host);
  return (
    isSocket(address) || host === "localhost" || host === "::1" || (isIPv4(host) && host.startsWith("127."))
  );
}
