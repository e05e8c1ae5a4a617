/**
 * Stops all writes to etcd with its CORRUPT alarm. The alarm goes through etcd's log, so every write is either
 * before it or refused. It also stops the expiry of leases, and survives restarts. Reads go on.
 *
 * Each importer raises the alarm for a member id of its own, so that it cannot disarm that of another.
 */
import { randomBytes } from "node:crypto";
import { etcdserverpb } from "@lattice/etcd-proto";
import { LatticeError } from "@lattice/model";
import type { ClusterClient } from "../../client/index.ts";

const { GET, ACTIVATE, DEACTIVATE } = etcdserverpb.AlarmRequest_AlarmAction;
const { CORRUPT } = etcdserverpb.AlarmType;
/** "latt" in ASCII: the upper half of the member ids of importers. */
const MARK = 0x6c617474n;

/** Its calls take no signal: a fence must also be lifted after Ctrl-C. */
export class WriteFence {
  /** Whether the alarm of this importer may be active. */
  mayBeRaised = false;
  readonly #client: ClusterClient;
  readonly #id = (MARK << 32n) | BigInt(randomBytes(4).readUInt32BE());

  constructor(client: ClusterClient) {
    this.#client = client;
  }

  async raise(): Promise<void> {
    this.mayBeRaised = true;
    await this.#turn(ACTIVATE, this.#id);
  }

  async lift(): Promise<void> {
    if (this.mayBeRaised) await this.#turn(DEACTIVATE, this.#id);
    this.mayBeRaised = false;
  }

  async isRaised(): Promise<boolean> {
    return (await this.#raisedBy()).includes(this.#id);
  }

  async isRaisedByAny(): Promise<boolean> {
    return (await this.#raisedBy()).some(isOfImporter);
  }

  /** Returns whether another importer has raised its fence. Throws if etcd has found real corruption. */
  async isRaisedByOther(): Promise<boolean> {
    const ids = await this.#raisedBy();
    if (ids.every(isOfImporter)) return ids.some((id) => id !== this.#id);
    throw new LatticeError(
      "failed-precondition",
      "etcd reports that its data is corrupt: repair it before the import",
    );
  }

  async liftAll(): Promise<void> {
    for (const id of (await this.#raisedBy()).filter(isOfImporter)) await this.#turn(DEACTIVATE, id);
  }

  async #raisedBy(): Promise<bigint[]> {
    const { alarms } = await this.#client.maintenance.alarm({ action: GET, alarm: CORRUPT });
    return alarms.map(({ memberID }) => memberID);
  }

  async #turn(action: etcdserverpb.AlarmRequest_AlarmAction, memberID: bigint): Promise<void> {
    await this.#client.maintenance.alarm({ action, memberID, alarm: CORRUPT });
  }
}

function isOfImporter(id: bigint): boolean {
  return id >> 32n === MARK;
}
