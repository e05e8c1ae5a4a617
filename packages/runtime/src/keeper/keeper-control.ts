/**
 * Lets the operator's commands, such as suspending a customer, reach a keeper that runs in another process.
 * `serveControl` is the keeper's end, and `reachKeeper` the command's.
 *
 * They talk HTTP over a socket in the keeper's directory. A call is a POST to `/<version>/<operation>` with its
 * arguments as a JSON array, and gets an `Answer`, always with status 200. There is no password: only the keeper's user may use the
 * socket.
 */
import { once } from "node:events";
import { rmSync } from "node:fs";
import { createServer, request, type IncomingMessage } from "node:http";
import { resolve } from "node:path";
import { json } from "node:stream/consumers";
import { isErrorCode, LatticeError, systemErrorName } from "@lattice/model";
import { VERSION } from "@lattice/model/internal/version";
import { system } from "@lattice/system";
import type { KeeperOperations } from "./keeper-operations.ts";

const CONTROL_SOCKET = "keeper.sock";

type OperationName = keyof KeeperOperations;

/** It has `code` and `message` if the operation has failed, and otherwise its `result`, if any. */
interface Answer {
  readonly result?: unknown;
  readonly code?: string;
  readonly message?: string;
}

/** The caller must hold the lock of the directory. Resolves with a function that stops serving. */
export async function serveControl(directory: string, operations: KeeperOperations): Promise<() => void> {
  const path = resolve(directory, CONTROL_SOCKET);
  // Node deletes the socket by this path when the server closes, so it must stay valid until then.
  const short = system.shortPath(path);
  const server = createServer((incoming, response) => {
    void answerCall(incoming, operations).then((answer) => response.end(JSON.stringify(answer)));
  });
  const listen = async (address: string): Promise<void> => {
    await once(server.listen({ path: address, exclusive: true }), "listening");
  };
  const close = (): void => {
    server.close().closeAllConnections();
    short[Symbol.dispose]();
    rmSync(path, { force: true });
  };

  // A keeper that has crashed leaves its socket behind. The lock proves that no other keeper uses it.
  rmSync(path, { force: true });
  // `createSocket` binds in place, and makes the socket private afterwards. Binding in a new private folder, as a node
  // does, would need a free block of the disk, and an operator needs these commands most when the disk is full.
  await system.createSocket(short.path, listen).catch((error: unknown) => {
    close();
    throw error;
  });
  // Another user may have connected before the socket was made private.
  server.closeAllConnections();
  return close;
}

/** Never rejects. */
async function answerCall(incoming: IncomingMessage, operations: KeeperOperations): Promise<Answer> {
  try {
    const [, version, name = ""] = incoming.url!.split("/");
    if (version !== VERSION)
      throw new LatticeError(
        "failed-precondition",
        `the running keeper is Lattice ${VERSION}, and this program has another version: run both with the same one`,
      );
    // JSON has written null for an argument that was undefined.
    const args = ((await json(incoming)) as unknown[]).map((each) => each ?? undefined);
    // `hasOwn` keeps inherited names, such as `constructor`, from being called.
    if (!Object.hasOwn(operations, name))
      throw new LatticeError("unimplemented", `no operation named "${name}"`);
    const result = await (operations[name as OperationName] as (...given: unknown[]) => unknown)(...args);
    return { result };
  } catch (error) {
    const { code, message } = LatticeError.from(error);
    return { code, message };
  }
}

/** The operations of the keeper that runs in this directory. Each throws `unavailable` if none does. */
export function reachKeeper(directory: string): KeeperOperations {
  const method =
    <Result>(name: OperationName) =>
    (...args: unknown[]): Promise<Result> =>
      callKeeper(directory, name, args) as Promise<Result>;
  return {
    accounts: method("accounts"),
    teams: method("teams"),
    setLimits: method("setLimits"),
    suspend: method("suspend"),
    resume: method("resume"),
    deleteAccount: method("deleteAccount"),
    deleteTeam: method("deleteTeam"),
    revoke: method("revoke"),
    unfinished: method("unfinished"),
    verify: method("verify"),
    backUp: method("backUp"),
  };
}

async function callKeeper(
  directory: string,
  name: OperationName,
  args: readonly unknown[],
): Promise<unknown> {
  using short = system.shortPath(resolve(directory, CONTROL_SOCKET));
  const outgoing = request({
    // On Windows, the file only names a pipe.
    socketPath: system.socketAddress(short.path),
    method: "POST",
    path: `/${VERSION}/${name}`,
    // Each call has its own connection, which ends with it.
    agent: false,
  });

  let answer: Answer;
  try {
    outgoing.end(JSON.stringify(args));
    const [response] = (await once(outgoing, "response")) as [IncomingMessage];
    answer = (await json(response)) as Answer;
  } catch (cause) {
    throw explainNoAnswer(directory, cause);
  }

  const { result, code, message = "" } = answer;
  if (code === undefined) return result;
  // A keeper of a newer release may send a code that this one does not know.
  throw new LatticeError(isErrorCode(code) ? code : "internal", message);
}

/** Any failure except a lack of rights counts as a keeper that does not run, also one that stops during the call. */
function explainNoAnswer(directory: string, cause: unknown): LatticeError {
  const name = systemErrorName(cause);
  if (name === "EACCES" || name === "EPERM")
    return new LatticeError(
      "permission-denied",
      `no permission to use ${directory}: run this as the keeper's user`,
      { cause },
    );
  return new LatticeError("unavailable", `no keeper runs in ${directory}: start it first`, { cause });
}
