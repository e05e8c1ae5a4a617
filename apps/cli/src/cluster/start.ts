/** `lattice cluster start`: runs a member until it is interrupted or removed from the cluster. */
import type { ClusterMember, ClusterMemberOptions } from "@lattice/cluster";
import { LatticeError } from "@lattice/model";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../line/context.ts";
import { ReportedError, UsageError } from "../errors.ts";
import { keepThreadsSmall, stopYoungGrowth } from "../process/keep-heap-small.ts";
import { oneLine } from "../print/text.ts";
import { aborted } from "../process/signals.ts";
import { packageVersion } from "../version.ts";
import { parseFlagWords } from "./start/flag-words.ts";
import { memberLog } from "./start/member-log.ts";
import { readSettings } from "./start/read-settings.ts";
import type { Settings } from "./start/settings.ts";
import { checkUnsupported } from "./start/unsupported.ts";
import { addressText } from "./start/urls.ts";

export { membersOf } from "./start/peer-options.ts";

export async function startMember(context: Context, args: CommandArguments): Promise<void> {
  const { mode, env } = context.session.options;
  if (mode !== "one-shot")
    throw new UsageError("cluster start works only in the shell: lattice cluster start …");
  const flags = parseFlagWords(args.list("words"));
  const asksFor = (name: string): boolean => flags.some((flag) => flag.name === name && flag.text === "true");
  if (asksFor("etcd-flags")) return print(context, (await import("./start/etcd-help.ts")).etcdHelp());
  if (asksFor("version")) return print(context, await versionLines());
  const reported = new Set<string>();
  try {
    await runMember(context, await optionsOf(context, await readSettings(flags, env), reported));
  } catch (error) {
    const fault = LatticeError.from(error);
    throw reported.has(oneLine(fault.message)) ? new ReportedError(fault) : error;
  }
}

function print({ output }: Context, lines: readonly string[]): void {
  for (const line of lines) output.line(line);
}

/** Scripts read the first line, which is etcd's. */
async function versionLines(): Promise<string[]> {
  const { ETCD_VERSION } = await import("@lattice/cluster");
  return [`etcd Version: ${ETCD_VERSION}`, `Lattice Version: ${packageVersion()}`];
}

/** Errors that the member has already printed are added to `reported`. */
async function optionsOf(
  context: Context,
  settings: Settings,
  reported: Set<string>,
): Promise<ClusterMemberOptions> {
  const ignored = checkUnsupported(settings);
  stopYoungGrowth();
  keepThreadsSmall();
  const [{ memberOptions }, { timingOf }] = await Promise.all([
    import("./start/member-options.ts"),
    import("@lattice/cluster"),
  ]);
  const options = await memberOptions(settings);
  const timing = checked(() => timingOf(options));
  const log = memberLog(context, settings, reported);
  for (const warning of settings.warnings) log("warn", warning);
  if (ignored.length > 0)
    log("info", `these settings of etcd have no effect in Lattice: ${ignored.join(", ")}`);
  return { ...options, ...timing, log };
}

async function runMember(context: Context, options: ClusterMemberOptions): Promise<void> {
  const { startClusterMember } = await import("@lattice/cluster");
  context.session.options.streams?.outliveReader();
  const member = await startClusterMember(options);
  announce(context, member, options);
  void notifyWhenReady(context, member, options);
  await Promise.race([member.ended, aborted(context.signal)]);
  if (context.signal.aborted) await member.stop({ transfer: true });
  const { reason, message, error } = await member.ended;
  if (reason === "removed") {
    throw new LatticeError("failed-precondition", `the cluster no longer accepts this member: ${message}`);
  }
  if (reason === "failed") throw error ?? new LatticeError("internal", message);
}

/** Like etcd, waits for a leader, so that a rolling restart goes on only when this member is back. */
async function notifyWhenReady(
  context: Context,
  member: ClusterMember,
  { log }: ClusterMemberOptions,
): Promise<void> {
  const path = context.session.options.env["NOTIFY_SOCKET"] ?? "";
  if (path === "" || !(await member.ready())) return;
  try {
    (await import("./start/notify-systemd.ts")).notifySystemd(path);
  } catch (error) {
    log?.(
      "warn",
      `cannot tell systemd at ${path} that the member is ready: ${LatticeError.from(error).message}`,
    );
  }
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
  { client, moreClients = [], peer, dataDirectory }: ClusterMemberOptions,
): void {
  const { name, ports } = member;
  const id = member.id.toString(16);
  const cluster = member.clusterId.toString(16);
  const clients = [{ ...client, port: ports.client }, ...moreClients].map(addressText);
  const peers = [{ ...peer, port: ports.peer }, ...(peer.listen ?? []).slice(1)].map(addressText);
  if (output.json)
    output.document({ member: id, name, cluster, client: clients[0]!, peer: peers[0]!, data: dataDirectory });
  else
    output.line(
      `lattice: member ${name} (${id}) of cluster ${cluster} serves clients at ${clients.join(" and ")}, ` +
        `members at ${peers.join(" and ")}`,
    );
}
