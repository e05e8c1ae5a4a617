import { once } from "node:events";
import { createServer, type IncomingHttpHeaders } from "node:http2";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../src/clusters/free-ports.ts";
import { GrpcChannel } from "../src/clusters/grpc-channel.ts";

test("a deadline of minutes fits into the eight digits that gRPC allows", async () => {
  const [port] = await freePorts(1);
  const server = createServer().listen(port, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  using channel = new GrpcChannel(`127.0.0.1:${port}`);
  const call = channel.stream("/test.Echo/Wait", { deadlineMs: 120_000 });
  const [, headers] = (await once(server, "stream")) as [unknown, IncomingHttpHeaders];
  call.cancel();
  expect(headers["grpc-timeout"]).toBe("120000m");
});
