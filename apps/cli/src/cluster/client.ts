/** Creates the client of a cluster from flags and environment variables. */
import { decodeText, LatticeError } from "@lattice/model";
import type { ClientTls, ClusterClient, ClusterClientOptions } from "@lattice/cluster/client";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../line/context.ts";
import { parseDurationMs } from "../line/duration.ts";
import { UsageError } from "../errors.ts";
import { readBoundedFile } from "../files/read-bounded.ts";
import { listOf, userOfWord } from "./endpoint-words.ts";
import { withLatticeErrors } from "./errors.ts";

const ENDPOINT_DEFAULT = "127.0.0.1:2379";

export interface ClusterCall {
  readonly client: ClusterClient;
  readonly options: { readonly signal: AbortSignal };
}

/** Runs `body` with a client and closes it afterwards. */
export async function withCluster(
  context: Context,
  args: CommandArguments,
  body: (call: ClusterCall) => Promise<void>,
): Promise<void> {
  const client = await openClient(context, args);
  try {
    await withLatticeErrors(() => body({ client, options: { signal: context.signal } }));
  } finally {
    await client.close();
  }
}

/** `endpoints` overrides those of the command line. */
export async function openClient(
  context: Context,
  args: CommandArguments,
  endpoints = endpointsOf(context, args),
): Promise<ClusterClient> {
  const { openClusterClient } = await import("@lattice/cluster/client");
  return openClusterClient(clientOptions(context, args, endpoints));
}

export function clientOptions(
  context: Context,
  args: CommandArguments,
  endpoints = endpointsOf(context, args),
): ClusterClientOptions {
  const timeout = args.value("timeout");
  return {
    endpoints,
    tls: tlsOf(args, endpointsOf(context, args)),
    user: userOf(context, args),
    timeoutMs: timeout === undefined ? undefined : parseDurationMs(timeout),
  };
}

function endpointsOf({ session }: Context, args: CommandArguments): readonly string[] {
  const text = args.value("endpoints") ?? session.options.env["LATTICE_ENDPOINTS"] ?? "";
  const endpoints = listOf(text);
  return endpoints.length === 0 ? [ENDPOINT_DEFAULT] : endpoints;
}

function readPem(args: CommandArguments, flag: string): string | undefined {
  const path = args.value(flag);
  return path === undefined ? undefined : readPemFile(path, `--${flag}`);
}

/** `origin` is the flag or variable that names the file. */
export function readPemFile(path: string, origin: string): string {
  const text = decodeText(readNamed(path, origin));
  if (text?.includes("-----BEGIN ") === true) return text;
  throw new UsageError(`${origin}: the file "${path}" is not a PEM file, which starts with -----BEGIN`);
}

export function readNamed(path: string, origin: string): Uint8Array {
  try {
    return readBoundedFile(path);
  } catch (error) {
    if (error instanceof LatticeError) throw error;
    const { code } = error as NodeJS.ErrnoException;
    throw new UsageError(
      `${origin}: the file "${path}" ${code === "ENOENT" ? "does not exist" : "cannot be read"}`,
    );
  }
}

/** `endpoints` are those that the user has named. `prefix` precedes the names of the flags. */
export function tlsOf(
  args: CommandArguments,
  endpoints: readonly string[],
  prefix = "",
): ClientTls | undefined {
  const [ca, cert, key] = ["cacert", "cert", "key"].map((flag) => readPem(args, prefix + flag));
  if ((cert === undefined) !== (key === undefined))
    throw new UsageError(`use --${prefix}cert and --${prefix}key together`);
  if (ca === undefined && cert === undefined) return undefined;
  const plain = endpoints.find((endpoint) => endpoint.startsWith("http://"));
  if (plain === undefined) return { ca, cert, key };
  const flag = `--${prefix}${ca === undefined ? "cert" : "cacert"}`;
  throw new UsageError(`${flag} would have no effect at ${plain}: write https://, or remove the flag`);
}

function userOf({ session }: Context, args: CommandArguments) {
  return userOfWord(args.value("user") ?? session.options.env["LATTICE_USER"]);
}
