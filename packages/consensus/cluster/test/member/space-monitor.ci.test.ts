import { tmpdir } from "node:os";
import { etcdserverpb, EtcdError } from "@lattice/etcd-proto";
import { memberId } from "@lattice/raft";
import { expect, test } from "vitest";
import { SpaceMonitor, type SpaceMonitorOptions } from "../../src/quota/space-monitor.ts";

const { AlarmRequest, AlarmRequest_AlarmAction: Action, AlarmType } = etcdserverpb;
const ALARM = { memberID: 1n, alarm: AlarmType.NOSPACE };

/** The parts of a member that the monitor uses. */
class World {
  /** The states that the monitor asked for, in order. */
  readonly turned: boolean[] = [];
  alarms: etcdserverpb.AlarmMember[] = [];
  used = 0;
  isFileLost = false;
  readonly failures: string[] = [];

  monitor(reserveBytes: number): SpaceMonitor {
    const size = () => {
      if (this.isFileLost) throw new Error("the file is lost");
      return { file: this.used, used: this.used };
    };
    const alarms = () => this.alarms;
    const machine = {
      storage: { size, bytesPending: () => 0 },
      get alarms() {
        return alarms();
      },
    } as unknown as SpaceMonitorOptions["machine"];
    const proposeOwn = async (_: unknown, body: Uint8Array) => {
      const isOn = AlarmRequest.fromBinary(body).action === Action.ACTIVATE;
      this.turned.push(isOn);
      this.alarms = isOn ? [ALARM] : [];
      return { revision: 0, response: {} };
    };
    const options = { self: memberId(1), directory: tmpdir(), quotaBytes: 1_000, log: () => {} };
    const fail = ({ message }: Error) => void this.failures.push(message);
    return new SpaceMonitor({ ...options, fail, machine, port: { proposeOwn }, reserveBytes });
  }
}

test("a disk with less than the reserve raises the alarm once, which ends when there is space again", async () => {
  const world = new World();
  const short = world.monitor(Infinity);
  await short.poll();
  await short.poll();
  expect(world.turned).toEqual([true]);
  short.close();
  // After a restart the reason for the alarm is unknown, but it was not the quota.
  const plenty = world.monitor(1);
  await plenty.poll();
  await plenty.poll();
  expect(world.turned).toEqual([true, false]);
  plenty.close();
});

test("a state that cannot be measured ends the member, and not the process", async () => {
  const world = new World();
  const monitor = world.monitor(1);
  world.isFileLost = true;
  await monitor.poll();
  expect(world.failures).toEqual(["the file is lost"]);
  monitor.close();
});

test("an alarm that an administrator raised stays until it is disarmed", async () => {
  const world = new World();
  const monitor = world.monitor(1);
  world.alarms = [ALARM];
  await monitor.poll();
  expect(world.turned).toEqual([]);
  monitor.close();
});

test("a write over the quota is refused and raises the alarm, which stays until the state has shrunk", async () => {
  const world = new World();
  const monitor = world.monitor(1);
  monitor.check(1_000);
  expect(() => monitor.check(1_001)).toThrow(EtcdError.of("noSpace"));
  await monitor.poll();
  expect(world.turned).toEqual([true]);
  expect(() => monitor.check(1)).toThrow(EtcdError.of("noSpace"));
  monitor.close();
  world.used = 2_000;
  const restarted = world.monitor(1);
  await restarted.poll();
  world.used = 950;
  await restarted.poll();
  expect(world.turned).toEqual([true]);
  world.used = 900;
  await restarted.poll();
  expect(world.turned).toEqual([true, false]);
  restarted.close();
});
