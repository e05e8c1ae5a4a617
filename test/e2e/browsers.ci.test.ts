/** A daemon that listens for pages. test/web has the pages. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { until } from "../harness/until.ts";
import { isForBrowsers } from "../../packages/net/src/index.ts";
import { newNode, type Daemon } from "../harness/daemons/index.ts";

async function addressesForPages(node: Daemon): Promise<string[]> {
  return (await node.json<{ addresses: string[] }>("node", "status")).addresses.filter(isForBrowsers);
}

function childrenOf({ pid }: Daemon): string[] {
  return readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").split(" ").filter(Boolean);
}

/** An orphan that nobody reaps stays as a zombie. */
function isRunning(pid: string): boolean {
  try {
    return !readFileSync(`/proc/${pid}/stat`, "utf8").includes(") Z ");
  } catch {
    return false;
  }
}

it.skipIf(process.platform !== "linux")("its gateways die with it, and its ports stay", async () => {
  const node = newNode();
  await node.start("--browsers");
  const withoutHashes = async (): Promise<string[]> =>
    (await addressesForPages(node)).map((address) => address.replace(/\/certhash.*/, ""));
  const before = await withoutHashes();
  expect(before.map((address) => address.split("/").at(-1))).toEqual(["webrtc-direct", "ws", "webtransport"]);
  const gateways = childrenOf(node);
  expect(gateways).toHaveLength(2);
  await node.kill();
  await until(() => expect(gateways.filter(isRunning)).toEqual([]));
  await node.start("--browsers");
  expect(await withoutHashes()).toEqual(before);
  await node.stop();
  expect(await node.errors).toBe("");
});
