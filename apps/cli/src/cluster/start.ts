/** `lattice cluster start`: runs a member until it is interrupted or removed from the cluster. */
import type { ClusterMember, ClusterMemberOptions, Log } from "@lattice/cluster";
import { LatticeError } from "@lattice/model";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../context.ts";
import { ToldError, UsageError } from "../errors.ts";
import { parseListenAddress } from "../network-flags.ts";
import { stopYoungGrowth } from "../keep-heap-small.ts";
import { oneLine } from "../print/text.ts";
import { aborted } from "../signals.ts";
import { packageVersion } from "../version.ts";
import { readPem } from "./client.ts";
import { listOf } from "./endpoint-words.ts";
import { leaseReadsOf } from "./lease-reads.ts";
import { wholeNumber } from "./words.ts";

const CLIENT_DEFAULT = "127.0.0.1:2379";
const PEER_DEFAULT = "127.0.0.1:2380";

export async function startMember(context: Context, args: CommandArguments): Promise<void> {
  if (context.session.options.mode !== "one-shot") {
    throw new UsageError("cluster start works only in the shell: lattice cluster start …");
  }
  const told = new Set<string>();
  try {
    await runMember(context, { ...memberOptions(context, args, told), ...(await storesOf(args)) });
  } catch (error) {
    const fault = LatticeError.from(error);
    throw told.has(oneLine(fault.message)) ? new ToldError(fault) : error;
  }
}

async function runMember(context: Context, options: ClusterMemberOptions): Promise<void> {
  stopYoungGrowth();
  const { startClusterMember, timingOf } = await import("@lattice/cluster");
  const member = await startClusterMember({ ...options, ...checked(() => timingOf(options)) });
  announce(context, member, options);
  await Promise.race([member.ended, aborted(context.signal)]);
  if (context.signal.aborted) await member.stop({ transfer: true });
  const { reason, message, error } = await member.ended;
  if (reason === "removed") {
    throw new LatticeError("failed-precondition", `the cluster no longer accepts this member: ${message}`);
  }
  if (reason === "failed") throw error ?? new LatticeError("internal", message);
}

/** Turns an error about options into a usage error, which has its own exit code. */
function checked<T>(check: () => T): T {
  try {
    return check();
  } catch (error) {
    throw new UsageError(LatticeError.from(error).message);
  }
}

function announce(
  { output }: Context,
  member: ClusterMember,
  { client, peer, dataDirectory }: ClusterMemberOptions,
): void {
  const { name, ports } = member;
  const [id, cluster] = [member.id.toString(16), member.clusterId.toString(16)];
  const [clients, peers] = [addressText(client.host, ports.client), addressText(peer.host, ports.peer)];
  if (output.json)
    output.document({ member: id, name, cluster, client: clients, peer: peers, data: dataDirectory });
  else
    output.line(
      `lattice: member ${name} (${id}) of cluster ${cluster} serves clients at ${clients}, members at ${peers}`,
    );
}

/** Errors that the member has already printed are added to `told`. */
function memberOptions(context: Context, args: CommandArguments, told: Set<string>): ClusterMemberOptions {
  const name = args.value("name");
  const dataDirectory = args.value("data");
  if (name === undefined) throw new UsageError("--name is missing: the name of this member");
  if (dataDirectory === undefined)
    throw new UsageError("--data is missing: the data directory of this member");
  const initial = args.value("initial");
  const join = args.value("join");
  const snapshotCount = numberOf(args, "snapshot-count");
  const advertisePeer = args.value("advertise-peer");
  return {
    name,
    dataDirectory,
    client: clientEndpoint(args),
    peer: {
      ...hostAndPort(args.value("peer") ?? PEER_DEFAULT),
      advertise: advertisePeer,
      tls: peerTls(args),
    },
    initial: initial === undefined ? undefined : { members: membersOf(initial), token: args.value("token") },
    join: join === undefined ? undefined : listOf(join),
    snapshotCount,
    quotaBytes: numberOf(args, "quota-backend-bytes"),
    electionTimeoutMs: numberOf(args, "election-timeout"),
    heartbeatMs: numberOf(args, "heartbeat-interval"),
    leaseReads: leaseReadsOf(args),
    frontKind: frontKind(args),
    release: packageVersion(),
    log: logTo(context, told),
  };
}

function frontKind(args: CommandArguments): ClusterMemberOptions["frontKind"] {
  const kind = args.value("front");
  if (kind === undefined || kind === "own" || kind === "native") return kind;
  throw new UsageError(`--front: "${kind}" is not own or native`);
}

/** Loads store types only if an option mentions them. */
async function storesOf(
  args: CommandArguments,
): Promise<Pick<ClusterMemberOptions, "storeTypes" | "stores">> {
  const [wanted, modules] = [args.values("store"), args.values("types")];
  if (wanted.length + modules.length === 0) return {};
  const { loadStoreTypes, shippedStoreTypes } = await import("@lattice/runtime/offered-types");
  const storeTypes = [...shippedStoreTypes, ...(await loadStoreTypes(modules))];
  return { storeTypes, stores: Object.fromEntries(wanted.map(storeOf)) };
}

/** `[NAME=]TYPE`. The default name is the part of the type after the colon. */
function storeOf(text: string): readonly [name: string, type: string] {
  const [, given, type] = /^(?:([^=]+)=)?([a-z0-9-]+:[a-z0-9-]+)$/.exec(text) ?? [];
  if (type === undefined)
    throw new UsageError(`--store: "${text}" is not a store type; write NAMESPACE:NAME`);
  return [given ?? type.slice(type.indexOf(":") + 1), type];
}

function clientEndpoint(args: CommandArguments): ClusterMemberOptions["client"] {
  const listen = hostAndPort(args.value("client") ?? CLIENT_DEFAULT);
  const tls = clientTls(args);
  const advertise = args.value("advertise-client");
  const scheme = tls === undefined ? "http" : "https";
  const own = `${scheme}://${addressText(listen.host, listen.port)}`;
  if (advertise === undefined) return { ...listen, tls, advertise: [own] };
  const urls = listOf(advertise);
  for (const url of urls) hostAndPort(url);
  return { ...listen, tls, advertise: urls };
}

/** Parses `NAME=HOST:PORT,…`. A member with several addresses occurs several times. */
export function membersOf(text: string): Readonly<Record<string, string>> {
  const addressesByName = new Map<string, string[]>();
  for (const part of listOf(text)) {
    const at = part.indexOf("=");
    if (at < 1) throw new UsageError(`--initial: "${part}" is not of the form NAME=HOST:PORT`);
    const name = part.slice(0, at);
    addressesByName.set(name, [...(addressesByName.get(name) ?? []), part.slice(at + 1)]);
  }
  return Object.fromEntries([...addressesByName].map(([name, addresses]) => [name, addresses.join(",")]));
}

/** Accepts an address with or without `http://`, as etcd does. */
function hostAndPort(text: string): { readonly host: string; readonly port: number } {
  const { host, port } = parseListenAddress(text.replace(/^https?:\/\//, ""));
  if (port === undefined) throw new UsageError(`"${text}" has no port; write HOST:PORT`);
  return { host, port };
}

function numberOf(args: CommandArguments, flag: string): number | undefined {
  const text = args.value(flag);
  if (text === undefined) return undefined;
  const number = Number(wholeNumber(text, `--${flag}`));
  if (number === 0 || !Number.isSafeInteger(number))
    throw new UsageError(`--${flag}: ${text} is out of range`);
  return number;
}

function clientTls(args: CommandArguments): ClusterMemberOptions["client"]["tls"] {
  const [cert, key, clientCa] = [
    readPem(args, "cert-file"),
    readPem(args, "key-file"),
    readPem(args, "trusted-ca-file"),
  ];
  if ((cert === undefined) !== (key === undefined))
    throw new UsageError("use --cert-file and --key-file together");
  const asks = args.has("client-cert-auth") || clientCa !== undefined;
  if (cert === undefined || key === undefined) {
    if (asks) throw new UsageError("client certificates need TLS: add --cert-file and --key-file");
    return undefined;
  }
  if (!asks) return { cert, key };
  if (clientCa === undefined) throw new UsageError("--client-cert-auth needs --trusted-ca-file");
  return { cert, key, clientCa };
}

function peerTls(args: CommandArguments): ClusterMemberOptions["peer"]["tls"] {
  const cert = readPem(args, "peer-cert-file");
  const key = readPem(args, "peer-key-file");
  const ca = readPem(args, "peer-trusted-ca-file");
  if ((cert === undefined) !== (key === undefined)) {
    throw new UsageError("use --peer-cert-file and --peer-key-file together");
  }
  if (cert === undefined || key === undefined) {
    if (args.has("peer-client-cert-auth") || ca !== undefined) {
      throw new UsageError("member certificates need TLS: add --peer-cert-file and --peer-key-file");
    }
    return undefined;
  }
  if (args.has("peer-client-cert-auth") && ca === undefined) {
    throw new UsageError("--peer-client-cert-auth needs --peer-trusted-ca-file");
  }
  return { cert, key, ca };
}

/** Prints warnings and errors always, and notes only with `--verbose`. */
function logTo({ session, output }: Context, told: Set<string>): Log {
  return (level, text) => {
    if (level === "info" && !output.verbose) return;
    const line = oneLine(text);
    if (level === "error") told.add(line);
    session.options.console.err(
      output.json ? JSON.stringify({ level, text: line }) : `${WORDS[level]}: ${line}`,
    );
  };
}

const WORDS = { info: "note", warn: "warning", error: "error" } as const;

function addressText(host: string, port: number): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}
