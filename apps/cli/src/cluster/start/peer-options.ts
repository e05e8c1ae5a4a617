/** The addresses on which a member meets the others, and how it becomes part of a cluster. */
import type { ClusterMemberOptions, PeerEndpoint } from "@lattice/cluster";
import { UsageError } from "../../errors.ts";
import { listOf } from "../endpoint-words.ts";
import { checkTlsIsUsed, ownUrl } from "./plain-text.ts";
import type { Settings } from "./settings.ts";
import { peerTls } from "./tls-options.ts";
import { boundUrls, isSocket, reachableUrl, urlsOf, urlText, type Url } from "./urls.ts";

const PEER_DEFAULT: Url = { host: "localhost", port: 2380, isTls: false };
const ETCD_TOKEN_DEFAULT = "etcd-cluster";

const SAME_THING = [
  ["peer", "listen-peer-urls"],
  ["advertise-peer", "initial-advertise-peer-urls"],
  ["initial", "initial-cluster"],
  ["join", "initial-cluster"],
  ["initial", "initial-cluster-state"],
  ["token", "initial-cluster-token"],
] as const;

type Beginning = Pick<ClusterMemberOptions, "initial" | "join" | "isLikeEtcd">;

export async function peerOptions(
  settings: Settings,
  name: string,
): Promise<Beginning & Pick<ClusterMemberOptions, "peer">> {
  for (const [own, etcds] of SAME_THING) settings.refuseBoth(own, etcds);
  const tls = await peerTls(settings);
  const urls = listenUrls(settings, tls !== undefined);
  const secure = urls.find(({ isTls }) => isTls);
  if (secure !== undefined && tls === undefined) {
    throw new UsageError(`${urlText(secure)} needs --peer-cert-file and --peer-key-file, or --peer-auto-tls`);
  }
  checkTlsIsUsed(settings, "peer", urls);
  const bound = settings.value("peer") === undefined ? boundUrls(urls) : urls;
  const listen = bound.map(({ host, port, isTls }) => ({ host, port, tls: isTls }));
  const advertise = advertised(settings, { name, urls });
  const peer: PeerEndpoint = { ...listen[0]!, listen, tls, advertise };
  return { peer, ...beginning(settings, { name, advertise: advertise ?? urlText(urls[0]!) }) };
}

/** Parses `NAME=HOST:PORT,…`. A member with several addresses occurs several times. */
export function membersOf(text: string, origin = "--initial"): Readonly<Record<string, string>> {
  const addressesByName = new Map<string, string[]>();
  for (const part of listOf(text)) {
    const at = part.indexOf("=");
    if (at < 1) throw new UsageError(`${origin}: "${part}" is not of the form NAME=HOST:PORT`);
    const name = part.slice(0, at);
    addressesByName.set(name, [...(addressesByName.get(name) ?? []), part.slice(at + 1)]);
  }
  return Object.fromEntries([...addressesByName].map(([name, addresses]) => [name, addresses.join(",")]));
}

function listenUrls(settings: Settings, hasTls: boolean): Url[] {
  const own = settings.value("peer") ?? (settings.isLikeEtcd ? undefined : "127.0.0.1:2380");
  const listed = urlsOf(settings, "listen-peer-urls");
  const single = own === undefined ? PEER_DEFAULT : ownUrl(own, { side: "peer", hasTls });
  const urls = listed.length > 0 ? listed : [single];
  const socket = [...urls, ...urlsOf(settings, "initial-advertise-peer-urls")].find(isSocket);
  if (socket === undefined) return urls;
  throw new UsageError(`members cannot reach each other at ${urlText(socket)}: use an address with a port`);
}

function advertised(
  settings: Settings,
  { name, urls }: { name: string; urls: readonly Url[] },
): string | undefined {
  const given =
    settings.value("advertise-peer") ?? urlsOf(settings, "initial-advertise-peer-urls").map(urlText).join();
  if (given !== "") return given;
  if (settings.value("peer") !== undefined) return undefined;
  const isListed = settings.isLikeEtcd || settings.value("listen-peer-urls") !== undefined;
  return listedMembers(settings)[name] ?? (isListed ? urls.map(reachableUrl).join() : undefined);
}

function beginning(settings: Settings, { name, advertise }: { name: string; advertise: string }): Beginning {
  const token = settings.value("token") ?? settings.value("initial-cluster-token");
  const initial = settings.value("initial");
  const join = settings.value("join");
  const isListed = settings.value("initial-cluster") !== undefined;
  const state = settings.choice("initial-cluster-state", ["new", "existing"]);
  if (initial !== undefined || join !== undefined || !(settings.isLikeEtcd || isListed)) {
    return {
      initial: initial === undefined ? undefined : { members: membersOf(initial), token },
      join: join === undefined ? undefined : listOf(join),
    };
  }
  const members = isListed ? listedMembers(settings) : { [name]: advertise };
  if (state !== "existing") {
    return { initial: { members, token: token ?? ETCD_TOKEN_DEFAULT }, isLikeEtcd: true };
  }
  const others = Object.entries(members).flatMap(([each, urls]) => (each === name ? [] : listOf(urls)));
  return { join: others, isLikeEtcd: true };
}

function listedMembers(settings: Settings): Readonly<Record<string, string>> {
  const isJoining = settings.value("initial-cluster-state") === "existing";
  // `member add` prints no name for other members that have not started yet.
  const parts = settings.list("initial-cluster").filter((part) => !(isJoining && part.startsWith("=")));
  return membersOf(parts.join(), settings.origin("initial-cluster"));
}
