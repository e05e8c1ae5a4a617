/** Leases while the leader is in the middle of a long request. */
import { etcdserverpb as pb } from "@lattice/etcd-proto";
import { utf8 } from "@lattice/model";
import { expect, onTestFinished, test, vi } from "vitest";
import { LocalCluster, type TestMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import { askLease, collect } from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";
import type { EtcdMachine } from "../../src/machine/etcd-machine.ts";
import { RequestKind } from "../../src/machine/request.ts";
import { TimedMachine } from "../../src/member/timed-machine.ts";

const KEY_COUNT = 1_500;
const KEPT = 7n;
const REVOKED = 8n;

async function renew(seat: TestMember, id: bigint): Promise<bigint> {
  const request = pb.LeaseKeepAliveRequest.toBinary({ id });
  const [answer] = await collect(seat, "/etcdserverpb.Lease/LeaseKeepAlive", request);
  return pb.LeaseKeepAliveResponse.fromBinary(answer!).ttl;
}

/** Keeps a member in its next pause until `isOpen`. */
function holdPause(): { isOpen: boolean; isReached: boolean } {
  const gate = { isOpen: false, isReached: false };
  const { applyInSteps } = Object.getOwnPropertyDescriptors(TimedMachine.prototype);
  const spy = vi.spyOn(TimedMachine.prototype, "applyInSteps").mockImplementation(function* (
    this: EtcdMachine,
    ...asked
  ) {
    const steps = applyInSteps.value!.apply(this, asked);
    for (let step = steps.next(); ; step = steps.next()) {
      if (step.done === true) return step.value;
      gate.isReached = true;
      do yield step.value;
      while (!gate.isOpen);
    }
  });
  onTestFinished(() => spy.mockRestore());
  return gate;
}

test("a lease is renewed during a long request, unless its revoke waits behind that", async () => {
  await using cluster = await LocalCluster.start(1, { txnOpsMax: KEY_COUNT });
  const seat = await cluster.leader();
  for (const id of [KEPT, REVOKED]) await askLease(seat, "LeaseGrant", { id, ttl: 600n });
  const success = Array.from({ length: KEY_COUNT }, (_, at) => ({ request_put: { key: btoa(`k${at}`) } }));
  await seat.client.ask(pb.KV, "Txn", pb.TxnRequest.fromJson({ success }));
  const gate = holdPause();
  using _ = { [Symbol.dispose]: () => void (gate.isOpen = true) };
  const deleting = seat.client.ask(pb.KV, "DeleteRange", { key: utf8("k"), rangeEnd: utf8("l") });
  await until(() => gate.isReached);
  expect([await renew(seat, KEPT), await renew(seat, REVOKED)]).toEqual([600n, 600n]);
  const queued = vi.spyOn(TimedMachine.prototype, "preview");
  onTestFinished(() => queued.mockRestore());
  const revoking = askLease(seat, "LeaseRevoke", { id: REVOKED });
  await until(() => queued.mock.calls.some(([request]) => request[0] === RequestKind.LEASE_REVOKE));
  const late = renew(seat, REVOKED);
  for (let round = 0; round < 2; round++) expect(await renew(seat, KEPT)).toBe(600n);
  gate.isOpen = true;
  expect(await late).toBe(0n);
  await Promise.all([deleting, revoking]);
});
