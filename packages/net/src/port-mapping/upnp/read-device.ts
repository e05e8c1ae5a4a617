/** Finds the connections to the internet in the description of a UPnP gateway, version 1 or 2. */
import { checkOutsideHost, type Gateway } from "../gateway.ts";
import { MappingError } from "../outcome.ts";
import { fetchXml, soapClient, type Call } from "./soap.ts";
import { UpnpGateway } from "./upnp-gateway.ts";
import { sectionsOf, textOf } from "./xml.ts";

const SERVICE_TYPE = /^urn:(?:schemas-upnp-org|dslforum-org):service:WAN(?:IP|PPP)Connection:\d$/;
const SERVICES_COUNT_MAX = 8;

interface Service {
  readonly type: string;
  readonly url: URL;
}

interface Connection {
  readonly type: string;
  readonly call: Call;
  readonly outsideHost: string;
  readonly isDown: boolean;
}

/** Returns a gateway or an error for each connection. */
export async function readDevice(
  location: URL,
  from: string,
  signal: AbortSignal,
): Promise<PromiseSettledResult<Gateway>[]> {
  const services = servicesIn(await fetchXml(location, { localAddress: from, signal }), location);
  if (services.length === 0) throw new MappingError({ state: "invalid-answer" });
  const examined: PromiseSettledResult<Connection>[] = [];
  // Small routers serve one request at a time.
  for (const service of services)
    examined.push(...(await Promise.allSettled([examine(service, from, signal)])));
  // An unused connection may show its last address. But some routers call their only connection down while it works.
  const isAnyUp = examined.some((each) => each.status === "fulfilled" && !each.value.isDown);
  return await Promise.allSettled(
    examined.map(async (each) => {
      if (each.status === "rejected") throw each.reason as Error;
      const { type, call, outsideHost, isDown } = each.value;
      if (isDown && isAnyUp) throw new MappingError({ state: "disconnected" });
      return new UpnpGateway({
        router: location.hostname,
        outsideHost: checkOutsideHost(outsideHost),
        canChoosePort: type.endsWith("WANIPConnection:2"),
        call,
      });
    }),
  );
}

function servicesIn(xml: string, location: URL): Service[] {
  const base = URL.parse(textOf(xml, "URLBase")) ?? location;
  const services = sectionsOf(xml, "service").flatMap((section) => {
    const type = textOf(section, "serviceType");
    const path = textOf(section, "controlURL");
    if (!SERVICE_TYPE.test(type)) return [];
    // Some routers mean a relative path to start at the root.
    return [...new Set([base.href, base.origin].map((start) => URL.parse(path, start)?.href ?? ""))]
      .filter((href) => href.startsWith("http:"))
      .map((href) => ({ type, url: Object.assign(new URL(href), { hostname: location.hostname }) }));
  });
  return services.slice(0, SERVICES_COUNT_MAX);
}

async function examine({ type, url }: Service, from: string, signal: AbortSignal): Promise<Connection> {
  const call = soapClient(url, { type, from });
  // Some routers lack this action, and still forward ports.
  const status = textOf(await call("GetStatusInfo", {}, signal).catch(() => ""), "NewConnectionStatus");
  const address = await call("GetExternalIPAddress", {}, signal).catch((error: unknown) => {
    // Without an address, some routers answer with a general fault.
    if (error instanceof MappingError && error.obstacle.state === "refused") return "";
    throw error;
  });
  const outsideHost = textOf(address, "NewExternalIPAddress");
  return { type, call, outsideHost, isDown: outsideHost === "" || !/^(?:connected|up|)$/i.test(status) };
}
