/** Lets the operator's commands reach a running keeper: each is a POST of its arguments, over a socket in the keeper's directory. */
import { once } from "node:events";
import { rmSync } from "node:fs";
import { createServer, request, type IncomingMessage } from "node:http";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { isErrorCode, LatticeError, systemErrorName } from "@lattice/model";
import { checkedSocketPath, system } from "@lattice/system";
import type { KeeperOperations } from "./keeper-operations.ts";

const CONTROL_SOCKET = "keeper.sock";

type Name = keyof KeeperOperations;
type Answer = { result?: unknown; code?: string; message?: string };

/** The caller must own the directory. Returns what ends it. */
export async function serveControl(directory: string, operations: KeeperOperations): Promise<() => void> {
  const path = checkedSocketPath(join(directory, CONTROL_SOCKET));
  const answer = async (asked: IncomingMessage): Promise<Answer> => {
    try {
      const name = asked.url!.slice(1);
      const args = (await json(asked)) as unknown[];
      if (!Object.hasOwn(operations, name))
        throw new LatticeError("unimplemented", "the keeper is older than this command: restart it");
      return { result: await (operations[name as Name] as (...given: unknown[]) => unknown)(...args) };
    } catch (error) {
      const { code, message } = LatticeError.from(error);
      return { code, message };
    }
  };
  const server = createServer(
    (asked, response) => void answer(asked).then((each) => response.end(JSON.stringify(each))),
  );
  const close = (): void => {
    server.close().closeAllConnections();
    rmSync(path, { force: true });
  };
  rmSync(path, { force: true });
  // `claimSocket` needs a block of the disk, but a full one is when an operator needs these commands.
  await system
    .createSocket(path, async (address) => void (await once(server.listen(address), "listening")))
    .catch((error: unknown) => {
      close();
      throw error;
    });
  // Another user may have connected before it was private.
  server.closeAllConnections();
  return close;
}

/** The operations of the keeper that runs in this directory. Each throws `unavailable` if none does. */
export function reachKeeper(directory: string): KeeperOperations {
  const call = async (name: string, args: readonly unknown[]): Promise<unknown> => {
    const asking = request({
      socketPath: system.socketAddress(checkedSocketPath(join(directory, CONTROL_SOCKET))),
      method: "POST",
      path: `/${name}`,
      agent: false,
    });
    let answer: Answer;
    try {
      const [response] = (await once(asking.end(JSON.stringify(args)), "response")) as [IncomingMessage];
      answer = (await json(response)) as Answer;
    } catch (cause) {
      if (["EACCES", "EPERM"].includes(systemErrorName(cause)!))
        throw new LatticeError(
          "permission-denied",
          `no permission to use ${directory}: run this as the keeper's user`,
          { cause },
        );
      throw new LatticeError("unavailable", `no keeper runs in ${directory}: start it first`, { cause });
    }
    const { result, code, message = "" } = answer;
    if (code === undefined) return result;
    throw new LatticeError(isErrorCode(code) ? code : "internal", message);
  };
  const method =
    <Result>(name: Name) =>
    (...args: unknown[]): Promise<Result> =>
      call(name, args) as Promise<Result>;
  return {
    accounts: method("accounts"),
    teams: method("teams"),
    setLimits: method("setLimits"),
    suspend: method("suspend"),
    resume: method("resume"),
    deleteAccount: method("deleteAccount"),
    deleteTeam: method("deleteTeam"),
    revoke: method("revoke"),
    verify: method("verify"),
    backUp: method("backUp"),
  };
}
