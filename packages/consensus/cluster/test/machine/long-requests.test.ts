/** The state machine while a long request is partly applied. */
import { etcdserverpb as pb, EtcdError } from "@lattice/etcd-proto";
import { toHex, utf8 } from "@lattice/model";
import { finish, type KeyEvent } from "@lattice/mvcc";
import { logIndex, term } from "@lattice/raft";
import type { Committed } from "@lattice/raft-node";
import { expect, test } from "vitest";
import type { EtcdMachine } from "../../src/machine/etcd-machine.ts";
import { encodeLeaseCheckpoints } from "../../src/machine/lease-decision.ts";
import { decodeRequest, encodeRequest, RequestKind, type RequestSession } from "../../src/machine/request.ts";
import { Sessions } from "../../src/sessions/sessions.ts";
import { openMachine } from "./open-machine.ts";

const ALL = { key: utf8("k"), rangeEnd: utf8("l") };
const SESSION = { id: new Uint8Array(16), seq: 1 };
const ID = { index: logIndex(2), term: term(1) };

const request = (kind: RequestKind, body: Uint8Array, session?: RequestSession) =>
  encodeRequest({ kind, body, user: undefined, session });
const put = (key: string, more: object = {}, session?: RequestSession) =>
  request(
    RequestKind.PUT,
    pb.PutRequest.toBinary(pb.PutRequest.create({ key: utf8(key), ...more })),
    session,
  );
const deleteAll = (session?: RequestSession) =>
  request(RequestKind.DELETE_RANGE, pb.DeleteRangeRequest.toBinary({ ...ALL, prevKv: true }), session);
const entry = (...requests: Uint8Array[]): Committed[] => [{ kind: "requests", id: ID, requests }];

function filled(valueBytes = 1): EtcdMachine {
  const machine = openMachine({ keysPerStep: 10 });
  const requests = Array.from({ length: 50 }, (_, at) =>
    put(`k${at}`, { value: new Uint8Array(valueBytes) }),
  );
  machine.apply([{ kind: "requests", id: { ...ID, index: logIndex(1) }, requests }]);
  return machine;
}

test("listeners learn of whole requests, and a checkpoint has whole entries", async () => {
  const machine = filled();
  const told: [revision: number, events: number][] = [];
  machine.listener = {
    ...machine.listener,
    applied: ({ revision, events }) => events.length > 0 && told.push([revision, events.length]),
  };
  const checkpoint = machine.checkpoint();
  const steps = machine.applyInSteps(entry(put("a"), deleteAll()), () => false);
  while (steps.next().done !== true) {
    expect([machine.applied.index, machine.revision, told]).toEqual([1, 52, [[52, 1]]]);
    await new Promise(setImmediate);
  }
  expect(told).toEqual([
    [52, 1],
    [53, 50],
  ]);
  await checkpoint;
  expect(machine.pendingBytes).toBe(0);
});

test("the events of long requests are those of the history", () => {
  const machine = filled();
  const told: KeyEvent[] = [];
  let deleteCount = 0;
  machine.listener = {
    ...machine.listener,
    applied: ({ events }) => {
      told.push(...events);
      deleteCount += events.deleteCount;
    },
  };
  const success = Array.from({ length: 35 }, (_, at) => ({ request_put: { key: btoa(`k${2 * at}`) } }));
  const puts = request(RequestKind.TXN, pb.TxnRequest.toBinary(pb.TxnRequest.fromJson({ success })));
  machine.apply(entry(put("a"), puts, deleteAll(), put("k1")));
  const shown = (event: KeyEvent) => [event.revision, event.sub, toHex(event.encoded(true))];
  expect(told.map(shown)).toEqual(Array.from(machine.keys.eachEventFrom({ main: 52, sub: 0 }), shown));
  expect([told.length, deleteCount]).toEqual([97, 60]);
});

test("the results of requests behind a long one are known early", () => {
  const machine = filled();
  const later = [put("k49", { prevKv: true }), put("k49", { prevKv: true }), put("b", { lease: 9n })];
  const steps = machine.applyInSteps(entry(deleteAll(), ...later), () => true);
  const pause = steps.next();
  const foresee = pause.done === true ? undefined : pause.value.forecast();
  expect(foresee!(request(RequestKind.AUTHENTICATE, utf8("token")), ID)).toBe("skipped");
  const foreseen = later.map((each) => foresee!(each, ID));
  expect(foreseen).toEqual(
    finish(steps)[0]!
      .slice(1)
      .map((result) => ({ result })),
  );
  expect(foreseen).toMatchObject([{ result: { revision: 53 } }, { result: { revision: 54 } }, {}]);
});

const other = (seq: number): RequestSession => ({ id: new Uint8Array(16).fill(1), seq });

test.each([
  { name: "the next writes of another session", later: [other(1), other(2), other(4)], known: 3 },
  { name: "not a repetition", later: [other(1), other(1)], known: 1 },
  { name: "not a write of an unknown session", later: [other(2)], known: 0 },
  { name: "not a write in the session of the long request", later: [SESSION], known: 0 },
])("writes in sessions are known early: $name", ({ later, known }) => {
  const requests = later.map((session) => put("a", { prevKv: true }, session));
  const steps = filled().applyInSteps(entry(deleteAll(SESSION), ...requests), () => true);
  const pause = steps.next();
  const foresee = pause.done === true ? undefined : pause.value.forecast();
  const foreseen = requests.map((each) => foresee!(each, ID));
  const results = finish(steps)[0]!.slice(1);
  expect(foreseen).toEqual(results.map((result, at) => (at < known ? { result } : "unknown")));
});

test("a write is not known early if its session may be forgotten before it", () => {
  const { storage } = openMachine();
  const sessions = new Sessions(storage, { sessionsMax: 2, bytesMax: 1 << 20 });
  const third = (seq: number): RequestSession => ({ id: new Uint8Array(16).fill(2), seq });
  for (const session of [other(1), third(1)]) {
    const done = { revision: 1, response: {} };
    storage.transaction((table) => sessions.record(table, decodeRequest(put("a", {}, session)), done));
  }
  expect(sessions.forecast(undefined).isNew(other(2))).toBe(true);
  expect([other(2), third(2)].map((each) => sessions.forecast(SESSION).isNew(each))).toEqual([false, true]);
});

test("a checkpoint of leases need not wait, and counts only in its term", () => {
  const machine = openMachine();
  const inTerm = (of: number) =>
    request(RequestKind.LEASE_CHECKPOINT, encodeLeaseCheckpoints({ term: term(of), checkpoints: [] }));
  expect(machine.preview(inTerm(1), ID)).toMatchObject({ response: {} });
  expect(machine.preview(inTerm(2), ID)).toEqual(EtcdError.of("notLeader"));
  expect(machine.preview(put("a"), ID)).toBeUndefined();
});

test.each([
  { valueBytes: 1, again: { response: { deleted: 50n, prevKvs: { length: 50 } } } },
  { valueBytes: 2_000, again: { message: expect.stringContaining("too large to keep") as string } },
])("a session gets the same answer at a member without the client: $valueBytes", ({ valueBytes, again }) => {
  const machine = filled(valueBytes);
  const [results] = finish(machine.applyInSteps(entry(deleteAll(SESSION), deleteAll(SESSION)), () => false));
  expect(results![1]).toMatchObject(again);
});
