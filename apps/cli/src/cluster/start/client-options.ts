/** The addresses on which a member serves clients. */
import type { ClientAddress, ClusterMemberOptions } from "@lattice/cluster";
import { UsageError } from "../../errors.ts";
import { checkTlsIsUsed, ownUrl } from "./plain-text.ts";
import type { Settings } from "./settings.ts";
import { clientTls } from "./tls-options.ts";
import { boundUrls, hostAndPort, reachableUrl, urlsOf, urlText, type Url } from "./urls.ts";

const CLIENT_PORT = 2379;

export async function clientOptions(
  settings: Settings,
): Promise<Pick<ClusterMemberOptions, "client" | "moreClients" | "metrics" | "httpAccess">> {
  settings.refuseBoth("client", "listen-client-urls");
  settings.refuseBoth("advertise-client", "advertise-client-urls");
  const tls = await clientTls(settings);
  const main = mainUrls(settings, tls !== undefined);
  const httpOnly = boundUrls(urlsOf(settings, "listen-client-http-urls"));
  const hasGateway =
    settings.value("enable-grpc-gateway") === undefined || settings.has("enable-grpc-gateway");
  const all = [...main, ...httpOnly];
  // In etcd, such an address gives no access to the data. Here it would serve gRPC to everyone.
  if (!hasGateway && httpOnly.some(({ isTls }) => !isTls) && main.every(({ isTls }) => isTls)) {
    const origin = settings.origin("listen-client-http-urls");
    throw new UsageError(`${origin} would also serve gRPC without TLS: use --listen-metrics-urls instead`);
  }
  const addressOf = (url: Url): ClientAddress => {
    if (url.isTls && tls === undefined) {
      throw new UsageError(`${urlText(url)} needs --cert-file and --key-file, or --auto-tls`);
    }
    return { host: url.host, port: url.port, tls: url.isTls ? tls : undefined };
  };
  const [first, ...moreClients] = all.map(addressOf);
  const metrics = boundUrls(urlsOf(settings, "listen-metrics-urls"));
  // A certificate may be meant only for metrics, which otherwise need no TLS.
  checkTlsIsUsed(settings, "client", [...all, ...metrics.filter(({ isTls }) => isTls)]);
  return {
    client: { ...first!, advertise: advertised(settings, main) },
    moreClients,
    metrics: metrics.map(addressOf),
    httpAccess: {
      hosts: settings.list("host-whitelist"),
      origins: settings.list("cors"),
      hasGateway,
    },
  };
}

function mainUrls(settings: Settings, hasTls: boolean): Url[] {
  const urls = urlsOf(settings, "listen-client-urls");
  if (urls.length > 0) return boundUrls(urls);
  const own = settings.value("client");
  if (own !== undefined) return [ownUrl(own, { side: "client", hasTls })];
  return [{ host: "127.0.0.1", port: CLIENT_PORT, isTls: hasTls && !settings.isLikeEtcd }];
}

function advertised(settings: Settings, main: readonly Url[]): readonly string[] | undefined {
  const own = settings.list("advertise-client");
  for (const url of own) hostAndPort(url);
  if (own.length > 0) return own;
  if (urlsOf(settings, "advertise-client-urls").length > 0) return settings.list("advertise-client-urls");
  const listed = urlsOf(settings, "listen-client-urls");
  // Only the member knows which port it gets for 0.
  if (listed.length > 0) return listed.some(hasFreePort) ? undefined : listed.map(reachableUrl);
  const isDefault = settings.isLikeEtcd && settings.value("client") === undefined;
  return isDefault ? [`http://localhost:${CLIENT_PORT}`] : main.map(urlText);
}

function hasFreePort({ host, port }: Url): boolean {
  return port === 0 && !host.includes("/");
}
