/** Member processes that use TLS with each other and with clients. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { ProcessCluster } from "../harness/clusters/process-cluster.ts";
import { runCluster } from "../harness/clusters/programs.ts";
import type { MemberProcess } from "../../packages/proof/testkit/src/clusters/index.ts";
import { expect, test } from "vitest";

const CERTIFICATES = join(import.meta.dirname, "../../packages/consensus/raft-net/test/certificates");

function peerFlags(certificate: string): string[] {
  const flag = (name: string, file: string): string[] => [`--peer-${name}`, join(CERTIFICATES, file)];
  return [
    ...flag("cert-file", `${certificate}.crt`),
    ...flag("key-file", `${certificate}.key`),
    ...flag("trusted-ca-file", "cluster.crt"),
  ];
}

test("members with TLS serve clients, recover from a crash, and reject one without a valid certificate", async () => {
  await using cluster = await ProcessCluster.start(3, { flags: peerFlags("member") });
  const [first, second, third] = cluster.members as [MemberProcess, MemberProcess, MemberProcess];
  expect(await runCluster("put", "color", "red", "--endpoints", first.address)).toBe("");
  await third.end("SIGKILL");
  await runCluster("put", "color", "blue", "--endpoints", second.address);
  third.start();
  expect(await runCluster("get", "color", "--endpoints", third.address)).toBe("blue");

  await third.end("SIGKILL");
  rmSync(third.dataDirectory, { recursive: true });
  await cluster.restart(third, { isJoining: true, flags: peerFlags("stranger") });
  await third.ended();
  expect(third.ending).toBe(1);
  expect(third.output).toMatch(/^error: no member of the cluster answers/m);
});
