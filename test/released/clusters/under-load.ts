/** Changes the programs of a cluster's members while clients write. */
import { Etcd3 } from "etcd3";
import { expect, onTestFinished } from "vitest";
import { openLatticeClient } from "../../../packages/consensus/cluster/src/client/index.ts";
import { kvstore } from "../../../packages/kvstore/src/index.ts";
import type { MemberProcess, ServerProgram } from "../../../packages/proof/testkit/src/clusters/index.ts";
import type { ProcessCluster } from "../../harness/clusters/process-cluster.ts";
import { effort } from "../../harness/effort.ts";
import { SteadyWrites } from "../load/steady-writes.ts";
import { expectSameState, update } from "./mixed-cluster.ts";

type Change = readonly [MemberProcess, ServerProgram];

export interface UnderLoad {
  /** Restarts one member after another with its new program. Clients write only meanwhile. */
  readonly run: (...changes: readonly Change[]) => Promise<void>;
  /** Checks that all members have the same state, and that it has every acknowledged write. */
  readonly expectSame: () => Promise<void>;
}

export async function underLoad(cluster: ProcessCluster): Promise<UnderLoad> {
  const { keys, notes, lostKeys, lostNotes } = await openLoads(cluster.addresses);
  const loads = [keys, notes];
  const run = async (...changes: readonly Change[]): Promise<void> => {
    for (const load of loads) load.start();
    for (const [member, program] of changes) {
      await update(cluster, member, program);
      await Promise.all(loads.map((load) => load.more(effort(5, 20))));
    }
    await Promise.all(loads.map((load) => load.stop()));
  };
  const expectSame = async (): Promise<void> => {
    await expectSameState(cluster);
    expect(await lostKeys(keys.acknowledged)).toEqual([]);
    expect(await lostNotes(notes.acknowledged)).toEqual([]);
  };

  return { run, expectSame };
}

/** Writes keys with an etcd client, and notes to a `core:kvstore`. */
async function openLoads(addresses: readonly string[]) {
  const etcd = new Etcd3({ hosts: addresses.map((address) => `http://${address}`) });
  const notes = await openLatticeClient({ endpoints: addresses, timeoutMs: 60_000 });
  onTestFinished(async () => {
    etcd.close();
    await notes.close();
  });
  const call = async (method: string, request: object): Promise<object> => {
    const { I, O } = kvstore.methods.get(method)!.info;
    const message = I.toBinary(I.create(request));
    return O.fromBinary((await notes.dynamic.call({ store: "notes", method, message })).message);
  };
  return {
    keys: new SteadyWrites("k", (key) => etcd.put(key).value(key).exec()),
    notes: new SteadyWrites("n", (key) => call("batch", { writes: noteWrites(key) })),
    lostKeys: async (written: readonly string[]) => {
      const found = await etcd.getAll().prefix("k").strings();
      return written.filter((key) => found[key] !== key);
    },
    lostNotes: async (written: readonly string[]) => {
      const lost: string[] = [];
      for (const key of written) {
        const { value } = (await call("get", { key: Buffer.from(key) })) as { value?: Uint8Array };
        if (value === undefined || Buffer.from(value).toString() !== key) lost.push(key);
      }
      return lost;
    },
  };
}

/** Each write sets its own key, and sets or deletes a shared one. */
function noteWrites(key: string): readonly object[] {
  const own = Buffer.from(key);
  const shared = Buffer.from("shared");
  const isEven = Number(key.slice(1)) % 2 === 0;
  return [{ key: own, value: own }, isEven ? { key: shared, delete: true } : { key: shared, value: own }];
}
