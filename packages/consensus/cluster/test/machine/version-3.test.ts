/** `version-3.state.db.gz` is the state of a single member with cluster version 3, after twelve puts of 5,000 bytes. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { etcdserverpb } from "@lattice/etcd-proto";
import { expect, it, onTestFinished } from "vitest";
import type { EtcdMachine } from "../../src/machine/etcd-machine.ts";
import { openMachine } from "../../src/member/start/open-machine.ts";

const FIXTURE = gunzipSync(readFileSync(join(import.meta.dirname, "version-3.state.db.gz")));

function open(state: Buffer): EtcdMachine {
  const dataDirectory = mkdtempSync(join(tmpdir(), "lattice-"));
  onTestFinished(() => rmSync(dataDirectory, { recursive: true }));
  mkdirSync(join(dataDirectory, "state", "1"), { recursive: true });
  writeFileSync(join(dataDirectory, "state", "1", "state.db"), state);
  const address = { host: "127.0.0.1", port: 0 };
  return openMachine({ name: "m1", dataDirectory, client: address, peer: address });
}

it("a state of version 3 opens with all its values, which share blocks", async () => {
  const machine = open(FIXTURE);
  expect(machine.versions.inForce).toBe(3);
  for (let at = 0; at < 12; at++) {
    const answer = machine.keys.range(etcdserverpb.RangeRequest.create({ key: Buffer.from(`k${at}`) }));
    const [found] = (answer as etcdserverpb.RangeResponse).kvs;
    expect(Buffer.from(found!.value).toString()).toBe(`value ${at} `.padEnd(5000, "."));
  }
  expect(machine.storage.table("mvcc.history").count()).toBe(4);
  await machine.close();
});

it("its checksums still count", () => {
  const changed = Buffer.from(FIXTURE.toString("latin1").replaceAll("value 7 ", "value 6 "), "latin1");
  expect(() => open(changed)).toThrow("a row does not match its checksum");
});
