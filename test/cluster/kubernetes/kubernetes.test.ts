/** Kubernetes' API server with a member as its storage. Skipped without `kube-apiserver` on the PATH. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { lattice, TestCluster, versionOf } from "../../../packages/testkit/src/clusters/index.ts";
import { ApiServer } from "./api-server.ts";

const ENTRY = join(import.meta.dirname, "../../../apps/cli/dist/lattice.js");
const MAPS = "/api/v1/namespaces/kube-system/configmaps";
const SECRETS = "/api/v1/namespaces/kube-system/secrets";
/** Only prevents the test from hanging. */
const PATIENCE = { timeout: 120_000, interval: 200 };

interface Item {
  readonly metadata: { readonly name: string; readonly resourceVersion: string };
}

interface List {
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string };
  readonly items: readonly Item[];
}

describe.skipIf(versionOf("kube-apiserver", "--version") === undefined)("kube-apiserver", () => {
  const resources = new AsyncDisposableStack();
  let server: ApiServer;

  async function ask<T>(method: string, path: string, sent?: object): Promise<T> {
    const { status, body } = await server.send(method, path, sent);
    expect(status, body).toBeLessThan(300);
    return JSON.parse(body) as T;
  }

  const create = (path: string, name: string, group = "none"): Promise<Item> =>
    ask("POST", path, { metadata: { name, labels: { group } } });
  const namesOf = ({ items }: List): string[] => items.map(({ metadata }) => metadata.name);

  beforeAll(async () => {
    const directory = mkdtempSync(join(tmpdir(), "lattice-kubernetes-"));
    resources.defer(() => rmSync(directory, { recursive: true }));
    const cluster = resources.use(await TestCluster.start({ program: lattice(ENTRY), size: 1, directory }));
    // Secrets have no cache, so their lists and watches go to the member.
    const flags = ["--etcd-compaction-interval=3s", "--watch-cache-sizes=secrets#0"];
    const options = { directory: join(directory, "kubernetes"), storage: cluster.addresses[0]!, flags };
    server = resources.use(await ApiServer.start(options));
    await server.untilReady();
  });

  afterAll(() => resources.disposeAsync());

  describe.each([MAPS, SECRETS])("at %s", (path) => {
    test("creates, updates, deletes and watches objects", async () => {
      const created = await create(path, "watched", "watch");
      const query = `watch=1&labelSelector=group=watch&resourceVersion=${created.metadata.resourceVersion}`;
      const watch = await server.open("GET", `${path}?${query}`);
      const changed = { ...created, data: { color: "cmVk" } };
      await ask("PUT", `${path}/watched`, changed);
      expect((await server.send("PUT", `${path}/watched`, changed)).status).toBe(409);
      await ask("DELETE", `${path}/watched`);
      expect((await server.send("GET", `${path}/watched`)).status).toBe(404);
      const types: string[] = [];
      for await (const line of createInterface(watch))
        if (types.push((JSON.parse(line) as { type: string }).type) === 2) break;
      watch.destroy();
      expect(types).toEqual(["MODIFIED", "DELETED"]);
    });

    test("lists pages of one revision", async () => {
      for (const name of ["a", "b", "c"]) await create(path, name, "pages");
      const pages = `${path}?labelSelector=group=pages&limit=2`;
      const first = await ask<List>("GET", pages);
      await ask("DELETE", `${path}/c`);
      const second = await ask<List>("GET", `${pages}&continue=${first.metadata.continue}`);
      expect([namesOf(first), namesOf(second)]).toEqual([["a", "b"], ["c"]]);
    });
  });

  test("compacts the history", async () => {
    const { resourceVersion } = (await create(SECRETS, "old")).metadata;
    const path = `${SECRETS}?resourceVersion=${resourceVersion}&resourceVersionMatch=Exact`;
    await expect.poll(async () => (await server.send("GET", path)).status, PATIENCE).toBe(410);
  });

  test("serves consistent lists from its cache, which needs progress reports", async () => {
    const before = await cachedReads();
    for (let round = 0; round < 5; round++) {
      // The cache of config maps gets no event for this, so only a progress report brings it up to date.
      const other = await create(SECRETS, `other-${round}`);
      const { metadata } = await ask<List>("GET", MAPS);
      expect(Number(metadata.resourceVersion)).toBeGreaterThanOrEqual(Number(other.metadata.resourceVersion));
    }
    expect(await cachedReads()).toBeGreaterThanOrEqual(before + 5);
    expect(server.log).not.toMatch(/RequestWatchProgress feature is not supported/);
  });

  async function cachedReads(): Promise<number> {
    const { body } = await server.send("GET", "/metrics");
    const pattern =
      /^apiserver_watch_cache_consistent_read_total\{fallback="false",.*resource="configmaps",success="true"\} (\d+)/m;
    return Number(pattern.exec(body)?.[1] ?? 0);
  }
});
