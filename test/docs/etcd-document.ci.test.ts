import { spawnSync } from "node:child_process";
import { it } from "vitest";
import { clusterBlocks, expectClusterSession } from "./cluster-shell.ts";

const hasEtcdctl = spawnSync("etcdctl", ["version"]).status === 0;

it.skipIf(!hasEtcdctl)("all steps of docs/start/etcd.md show the actual output", () =>
  expectClusterSession(clusterBlocks("docs/start/etcd.md")),
);
