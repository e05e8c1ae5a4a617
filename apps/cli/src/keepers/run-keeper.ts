/** Implements `lattice keeper`, which runs a keeper until a signal. */
import { shortForm } from "@lattice/model/internal/short-form";
import { DAY_MS } from "@lattice/model/internal/time-units";
import { openKeeper, type OpenKeeperOptions, type RunningKeeper } from "@lattice/runtime/keeper";
import { system } from "@lattice/system";
import type { CommandArguments } from "../commands/command.ts";
import { UsageError } from "../errors.ts";
import type { Context } from "../line/context.ts";
import { parseDurationMs } from "../line/duration.ts";
import { logSettings } from "../line/log-flags.ts";
import { networkSettings, parseListenAddress } from "../line/network-flags.ts";
import { COMMAND_WORDING } from "../print/wording.ts";
import { openLog } from "../process/log.ts";
import { aborted } from "../process/signals.ts";
import { enginesOf, expiryWarnings } from "./engine-flags.ts";
import { accountLimits, keeperDirectory } from "./keeper-flags.ts";

export async function runKeeper(context: Context, args: CommandArguments): Promise<void> {
  const { streams, env, keepHeapSmall } = context.session.options;
  if (streams === undefined) throw new UsageError("a keeper runs only from the shell: lattice keeper …");
  const log = openLog(streams, logSettings(args.flags, env));
  const options = optionsOf(context, args);
  await using keeper = await openKeeper({ ...options, log, wording: COMMAND_WORDING });
  for (const text of [...keeper.warnings, ...expiryWarnings(options.fleet)]) log("warn", "warning", { text });
  // The keeper goes on if the reader stops after the first line.
  streams.outliveReader();
  announce(context, keeper, { data: options.dataDirectory, pushContact: options.push?.contact, args });
  keepHeapSmall?.();
  await aborted(context.signal);
}

function optionsOf(context: Context, args: CommandArguments): OpenKeeperOptions {
  const { env } = context.session.options;
  const backup = args.value("backup");
  const checkEvery = args.value("check-every");
  const metrics = args.value("metrics");
  const allow = args.values("allow");
  const limits = accountLimits(args);
  if (allow.length === 0 && Object.keys(limits).length > 0)
    throw new UsageError('--quota and --teams need --allow; a token gets its limits from "keeper token"');
  const invalid = allow.find((key) => !/^[0-9a-f]{64}$/i.test(key));
  if (invalid !== undefined)
    throw new UsageError(
      `--allow: "${invalid}" is not a public key; give the 64 digits from "node status --verbose"`,
    );
  if (args.has("no-browsers") && args.value("browser-port") !== undefined)
    throw new UsageError("use either --browser-port or --no-browsers, not both");
  const push = pushOf(context, args);
  const engines = enginesOf(context, args);
  const peer = args.value("peer");
  const undoTokenKey = args.value("undo-token-key");
  for (const flag of ["peer", "undo-token-key"])
    if (engines === undefined && args.value(flag) !== undefined)
      throw new UsageError(`--${flag} needs --database and --bucket`);
  return {
    ...(engines && {
      fleet: { ...engines, undoTokenKey, ...(peer !== undefined && { peer: parseAddress("peer", peer) }) },
    }),
    dataDirectory: keeperDirectory(context, args),
    ...networkSettings(args.flags, { env, hasNode: true }),
    ...(args.has("no-browsers") && { browsers: false }),
    trustProxy: args.values("trust-proxy"),
    ...limits,
    allow,
    ...(backup !== undefined && { backupDirectory: backup }),
    ...(checkEvery !== undefined && { checkEveryMs: parseCheckPeriodMs(checkEvery) }),
    ...(metrics !== undefined && { metrics: parseAddress("metrics", metrics) }),
    ...(push && { push }),
  };
}

/** An empty variable counts as none, so that a compose file can always pass it on. */
function pushOf(context: Context, args: CommandArguments): OpenKeeperOptions["push"] {
  const { env } = context.session.options;
  const contact = args.value("push-contact") ?? (env["LATTICE_KEEPER_PUSH_CONTACT"] || undefined);
  const hosts = args.values("push-host");
  if (contact !== undefined) return { contact, hosts };
  if (hosts.length > 0)
    throw new UsageError("--push-host needs --push-contact, such as --push-contact mailto:you@example.com");
  return undefined;
}

function parseCheckPeriodMs(text: string): number {
  const periodMs = parseDurationMs(text);
  if (periodMs < DAY_MS)
    throw new UsageError(
      `--check-every: "${text}" is too short; give at least 1d, or check now with "keeper verify"`,
    );
  return periodMs;
}

function parseAddress(flag: "metrics" | "peer", text: string): { host: string; port: number } {
  const { host, port } = parseListenAddress(/^\d+$/.test(text) ? `127.0.0.1:${text}` : text);
  if (port === undefined) throw new UsageError(`--${flag}: "${text}" lacks a port; write PORT or HOST:PORT`);
  return { host, port };
}

function announce(
  { output }: Context,
  { identity, addresses, address, metricsUrl }: RunningKeeper,
  { data, pushContact, args }: { data: string; pushContact: string | undefined; args: CommandArguments },
): void {
  if (output.json)
    return output.document({
      keeper: identity,
      data,
      addresses: [...addresses],
      address,
      metrics: metricsUrl ?? "",
      ...(pushContact !== undefined && { pushContact }),
    });
  const place = args.value("data") === undefined ? "" : ` --data ${system.quote(data)}`;
  const lines = [
    `keeper ${output.verbose ? identity : shortForm(identity)} ready, data ${data}`,
    ...addresses.map((each) => `address ${each}`),
    ...(metricsUrl === undefined ? [] : [`metrics ${metricsUrl}`]),
    ...(pushContact === undefined ? [] : [`push is on, contact ${pushContact}`]),
    ...(args.values("allow").length === 0 ? [] : [`allowed nodes run: lattice keeper add ${address}`]),
    `make a token with: lattice keeper token ACCOUNT${place}`,
  ];
  output.lines(lines.map((line) => `lattice: ${line}`));
}
