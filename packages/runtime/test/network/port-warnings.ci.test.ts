import { createServer, type AddressInfo } from "node:net";
import { say } from "@lattice/model";
import { expect, onTestFinished, test } from "vitest";
import { openRuntime } from "../../src/index.ts";
import { portWarnings } from "../../src/network/port-warnings.ts";
import { dataDirectory } from "../data-directories.ts";

const ADDRESSES = ["/ip4/127.0.0.1/udp/4001/quic-v1", "/ip4/127.0.0.1/tcp/40012"];

test("a chosen port that is not available gives a warning, with its protocols", () => {
  const host = "127.0.0.1";
  const without = "free it and restart the node";
  expect(portWarnings([{ host, port: 4001 }], ADDRESSES).map((each) => say(each))).toEqual([
    expect.stringContaining(`port 4001 is not available for TCP: ${without}`),
  ]);
  expect(portWarnings([{ host, port: 400 }], ADDRESSES).map((each) => say(each))).toEqual([
    expect.stringContaining(`port 400 is not available for UDP and TCP: ${without}`),
  ]);
});

test("an automatic port gives no warning", () => {
  expect(portWarnings([{ host: "127.0.0.1" }, { host: "::1", port: 0 }], ADDRESSES)).toEqual([]);
});

test("a node starts with a warning if another program uses its port", async () => {
  const other = createServer().listen(0, "127.0.0.1");
  await new Promise((resolve) => other.once("listening", resolve));
  onTestFinished(() => void other.close());
  const { port } = other.address() as AddressInfo;
  const listen = [{ host: "127.0.0.1", port }];
  const runtime = await openRuntime({ dataDirectory: dataDirectory(), listen, serve: false });
  onTestFinished(() => runtime.close());
  const { warnings } = await runtime.client.node.getStatus({});
  expect(warnings).toEqual([expect.stringContaining(`port ${port} is not available for TCP`)]);
  expect(runtime.warnings).toEqual(warnings);
});
