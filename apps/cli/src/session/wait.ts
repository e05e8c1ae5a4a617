/** `--wait`: a command that writes returns only when other members have the write on disk. */
import { LatticeError, type FileRef } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { Context } from "../line/context.ts";
import { parseDurationMs } from "../line/duration.ts";
import { UsageError } from "../errors.ts";
import { kebabCase } from "../fields/names.ts";
import type { Flag } from "../line/flags.ts";
import { storeKey } from "./store-key.ts";
import type { StoreMethod } from "./store-methods.ts";

export const WAIT_TIMEOUT_FLAG: Flag = {
  name: "wait-timeout",
  value: "SPAN",
  help: "how long to wait, such as 5s or 10m (30s)",
};

export const WAIT_FLAGS: readonly Flag[] = [
  {
    name: "wait",
    value: "WHO",
    repeated: true,
    help: 'wait until members have it on disk: a name, "keeper", "all", or a number including this node',
  },
  WAIT_TIMEOUT_FLAG,
];

/** Returns the values of a flag. */
type Given = (flag: string) => readonly string[];

/** Fields of the method keep their names. */
export function waitFlagsOf({ kind, request }: StoreMethod): readonly Flag[] {
  const isTaken = request.fields.some((field) =>
    WAIT_FLAGS.some(({ name }) => name === kebabCase(field.name)),
  );
  return kind === "command" && !isTaken ? WAIT_FLAGS : [];
}

/** Runs `write`, then waits as the flags ask, also for the files that it returns. Writes nothing if they are invalid. `store` defaults to the selected one. */
export async function writeAndWait(
  context: Context,
  { given, store }: { given: Given; store?: string },
  write: () => Promise<readonly FileRef[] | void> | void,
): Promise<void> {
  const members = [...given("wait")];
  const [timeout] = given("wait-timeout");
  if (members.length === 0) {
    if (timeout !== undefined) throw new UsageError("--wait-timeout needs --wait");
    return void (await write());
  }
  const request = {
    members,
    timeoutMs: waitTimeoutMs(timeout),
    oneWrite: true,
    store: store ?? storeKey(await context.store()),
  };
  await waitFor(context, { ...request, dryRun: true }).catch((error: unknown) => {
    throw withPrefix("nothing written", error);
  });
  const files = [...((await write()) ?? [])];
  context.progress(`written here; waiting for ${members.join(", ")}`);
  await waitFor(context, { ...request, files }).catch((error: unknown) => {
    throw "written" in LatticeError.from(error).details || LatticeError.from(error).code === "timeout"
      ? error
      : withPrefix("written here, but not confirmed", error);
  });
}

/** 0 leaves it to the node. */
export function waitTimeoutMs(text: string | undefined): bigint {
  return text === undefined ? 0n : BigInt(parseDurationMs(text));
}

export async function waitFor(
  context: Context,
  request: Partial<daemon.WaitRequest>,
): Promise<daemon.WaitReply> {
  return (await context.client()).store.wait(request, { signal: context.signal });
}

function withPrefix(prefix: string, cause: unknown): LatticeError {
  const { code, message } = LatticeError.from(cause);
  return new LatticeError(code, `${prefix}: ${message}`, { cause });
}
