import { etcdserverpb } from "@lattice/etcd-proto";
import type { StreamCall } from "@lattice/grpc-front";
import { expect, test } from "vitest";
import { LeaderWatch } from "../../src/services/leader-watch.ts";
import { watchService } from "../../src/services/watch-service.ts";
import { HeaderWriter } from "../../src/wire/header-writer.ts";
import { AuthWorld, callContext } from "../auth/auth-world.ts";
import { settle, WatchWorld } from "./watch-world.ts";

const REQUEST_COUNT = 30_000;

async function* refusedRequests(): AsyncGenerator<Uint8Array> {
  const createRequest = etcdserverpb.WatchCreateRequest.create({ startRevision: -1n });
  const bytes = etcdserverpb.WatchRequest.toBinary({
    requestUnion: { oneofKind: "createRequest", createRequest },
  });
  for (let at = 0; at < REQUEST_COUNT; at++) yield bytes;
}

test("requests wait while their client takes no responses", async () => {
  const [served] = watchService({
    member: new AuthWorld().member,
    hub: new WatchWorld().hub,
    header: new HeaderWriter({ clusterId: 1, memberId: 2 }),
    term: () => 1,
    leader: new LeaderWatch({ graceMs: 1, after: () => expect.unreachable() }),
    permit: async () => () => undefined,
    onPermissionsChanged: () => () => undefined,
  });
  const method = served![1];
  if (method.kind !== "stream") throw new Error("Watch is a stream");
  const room = Promise.withResolvers<void>();
  const left = new AbortController();
  let sentCount = 0;
  const call: StreamCall = {
    ...callContext({ signal: left.signal }),
    requests: refusedRequests(),
    send: () => ++sentCount < 10,
    drained: () => room.promise,
    takeSlot: () => Promise.resolve(),
  };
  const handled = method.handle(call);
  await settle();
  expect(sentCount).toBeLessThan(REQUEST_COUNT);
  room.resolve();
  await settle();
  expect(sentCount).toBe(REQUEST_COUNT);
  left.abort();
  await handled;
});
