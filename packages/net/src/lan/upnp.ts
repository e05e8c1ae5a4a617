/**
 * A client for UPnP internet gateway devices, versions 1 and 2.
 *
 * Any device can answer the search and name any URL. So this sends requests only to the device that answered.
 */
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { request, type IncomingMessage, type RequestOptions } from "node:http";
import type { Endpoint } from "../address.ts";
import { askByUdp } from "./ask-by-udp.ts";
import type { Gateway } from "./gateway.ts";

const GROUP = { host: "239.255.255.250", port: 1900 };
const SEARCH = [
  "M-SEARCH * HTTP/1.1",
  `HOST: ${GROUP.host}:${GROUP.port}`,
  'MAN: "ssdp:discover"',
  "MX: 1",
  "ST: urn:schemas-upnp-org:device:InternetGatewayDevice:1",
  "\r\n",
].join("\r\n");
const SERVICE_TYPE = /^urn:schemas-upnp-org:service:WAN(?:IP|PPP)Connection:\d$/;
const BODY_CHARS_MAX = 64 << 10;
const PORT_IS_TAKEN = "718";

interface Search {
  /** This machine's address. */
  readonly from: string;
  readonly isRouter: (host: string) => boolean;
  readonly signal: AbortSignal;
}

type Fields = Readonly<Record<string, string | number>>;
type Call = (action: string, fields: Fields, signal: AbortSignal) => Promise<string>;

/** Rejects if no router answers. */
export async function findUpnp(
  { from, isRouter, signal }: Search,
  group: typeof GROUP = GROUP,
): Promise<Gateway> {
  const read = (packet: Buffer, sender: string): URL | undefined => {
    const url = URL.parse(/^location: *(\S+)/im.exec(packet.toString())?.[1] ?? "");
    return url?.protocol === "http:" && url.hostname === sender && isRouter(sender) ? url : undefined;
  };
  const location = await askByUdp({ from, to: group, message: Buffer.from(SEARCH), read, signal });
  for (const service of (await send(location, { localAddress: from, signal })).split("<service>")) {
    const [type, url] = [
      textOf(service, "serviceType"),
      URL.parse(textOf(service, "controlURL"), location.href),
    ];
    if (!SERVICE_TYPE.test(type) || url?.hostname !== location.hostname) continue;
    const call = soapClient(url, type, from);
    // A router may list connections that it does not use.
    const outsideHost = textOf(
      await call("GetExternalIPAddress", {}, signal).catch(() => ""),
      "NewExternalIPAddress",
    );
    if (outsideHost !== "") return gatewayOf(outsideHost, call);
  }
  throw new Error("the router has no connection to the internet");
}

function gatewayOf(outsideHost: string, call: Call): Gateway {
  const keyOf = ({ carrier }: Endpoint, outsidePort: number): Fields => ({
    NewRemoteHost: "",
    NewExternalPort: outsidePort,
    NewProtocol: carrier === "quic" ? "UDP" : "TCP",
  });
  const add: Gateway["map"] = async (inside, lease, signal) => {
    const fields = {
      ...keyOf(inside, lease.outsidePort),
      NewInternalPort: inside.port,
      NewInternalClient: inside.host,
      NewEnabled: 1,
      NewPortMappingDescription: "sync",
      NewLeaseDuration: lease.seconds,
    };
    await call("AddPortMapping", fields, signal);
    return lease;
  };
  return {
    outsideHost,
    map: (inside, lease, signal) =>
      add(inside, lease, signal).catch((error: Error) => {
        if (error.cause !== PORT_IS_TAKEN) throw error;
        return add(inside, { ...lease, outsidePort: randomInt(49_152, 65_536) }, signal);
      }),
    unmap: async (inside, port, signal) =>
      void (await call("DeletePortMapping", keyOf(inside, port), signal)),
  };
}

function soapClient(url: URL, type: string, localAddress: string): Call {
  return (action, fields, signal) => {
    const elements = Object.entries(fields).map(([name, value]) => `<${name}>${value}</${name}>`);
    const body =
      '<?xml version="1.0"?><s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/" s:encodingStyle="http://schemas.xmlsoap.org/soap/encoding/">' +
      `<s:Body><u:${action} xmlns:u="${type}">${elements.join("")}</u:${action}></s:Body></s:Envelope>`;
    const headers = { "Content-Type": 'text/xml; charset="utf-8"', SOAPAction: `"${type}#${action}"` };
    return send(url, { method: "POST", headers, localAddress, signal }, body);
  };
}

/** Uses no proxy and follows no redirect. The cause of a refusal is its UPnP error code. */
async function send(url: URL, options: RequestOptions, body?: string): Promise<string> {
  const sent = request(url, { ...options, agent: false }).on("error", () => undefined);
  const [response] = (await once(sent.end(body), "response")) as [IncomingMessage];
  let text = "";
  for await (const part of response.setEncoding("utf8")) {
    text += part as string;
    if (text.length > BODY_CHARS_MAX) throw new Error("the router's answer is too long");
  }
  if (response.statusCode === 200) return text;
  throw new Error(`the router answers with status ${response.statusCode}`, {
    cause: textOf(text, "errorCode"),
  });
}

function textOf(xml: string, element: string): string {
  return new RegExp(`<${element}(?: [^<>]*)?>([^<]*)`).exec(xml)?.[1]?.trim() ?? "";
}
