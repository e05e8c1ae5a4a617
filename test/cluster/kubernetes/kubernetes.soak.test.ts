/**
 * Kubernetes' API server on three members with kubeadm's flags. Skipped without `kube-apiserver` and `kubeadm` on the PATH.
 *
 * Only soak runs this file, because it needs kube-apiserver.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { until } from "../../harness/until.ts";
import { ControlPlane, versionOf } from "../../../packages/proof/testkit/src/clusters/index.ts";
import { hasContainers } from "../../container.ts";

const ENTRY = join(import.meta.dirname, "../../../apps/cli/dist/lattice.js");
const MAPS = "/api/v1/namespaces/kube-system/configmaps";
const SECRETS = "/api/v1/namespaces/kube-system/secrets";

interface Item {
  readonly metadata: { readonly name: string; readonly resourceVersion: string };
}

interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: object;
  readonly spec?: object;
}

interface List {
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string };
  readonly items: readonly Item[];
}

const hasPrograms = [versionOf("kube-apiserver", "--version"), versionOf("kubeadm", "version")].every(
  Boolean,
);

describe.skipIf(!hasPrograms || !hasContainers)("kube-apiserver", () => {
  const resources = new AsyncDisposableStack();
  let plane: ControlPlane;
  let server: ControlPlane["server"];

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
    // Secrets have no cache, so their lists and watches go to the members.
    const flags = ["--etcd-compaction-interval=3s", "--watch-cache-sizes=secrets#0"];
    const command = (words: readonly string[]) =>
      [process.execPath, ENTRY, "cluster", "start", ...words] as const;
    plane = resources.use(await ControlPlane.start({ directory, command, flags }));
    ({ server } = plane);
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
    await until(async () => expect((await server.send("GET", path)).status).toBe(410));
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

  test.each(["statefulset", "keeper/kubernetes"])(
    "accepts deploy/%s.yaml, and its pod under the restricted security standard",
    async (file) => {
      const name = file.replace("/", "-");
      const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
      await ask("POST", "/api/v1/namespaces", { metadata: { name, labels } });
      const apply = ({ apiVersion, kind, ...rest }: Manifest): Promise<unknown> => {
        const group = `${apiVersion === "v1" ? "api" : "apis"}/${apiVersion}`;
        const plural = `${kind.toLowerCase()}${kind.endsWith("s") ? "es" : "s"}`;
        const path = `/${group}/namespaces/${name}/${plural}?fieldValidation=Strict`;
        return ask("POST", path, { apiVersion, kind, ...rest });
      };
      const text = readFileSync(join(import.meta.dirname, `../../../deploy/${file}.yaml`), "utf8");
      const manifests = parseAllDocuments(text).map((document) => document.toJS() as Manifest);
      for (const manifest of manifests) await apply(manifest);
      // Controllers would create these two.
      await apply({ apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "default" } });
      const { spec } = (manifests.at(-1)!.spec as { template: { spec: { volumes: object[] } } }).template;
      spec.volumes.push({ name: "data", persistentVolumeClaim: { claimName: "data-lattice-0" } });
      const pod = await apply({ apiVersion: "v1", kind: "Pod", metadata: { name: "lattice-0" }, spec });
      expect(pod).toMatchObject({ status: { phase: "Pending" } });
    },
  );

  test("loses no object and no event when the leader dies during writes", async () => {
    const selected = `${MAPS}?labelSelector=group=failover`;
    const { resourceVersion } = (await ask<List>("GET", selected)).metadata;
    const watch = await server.open("GET", `${selected}&watch=1&resourceVersion=${resourceVersion}`);
    const watched: string[] = [];
    createInterface(watch).on("line", (line) => {
      const { type, object } = JSON.parse(line) as { type: string; object: Item };
      if (type !== "ERROR") watched.push(object.metadata.name);
    });
    const acknowledged: string[] = [];
    const stopping = new AbortController();
    const writers = ["a", "b", "c", "d"].map(async (writer) => {
      for (let at = 0; !stopping.signal.aborted; at++) {
        const metadata = { name: `${writer}-${at}`, labels: { group: "failover" } };
        if ((await server.send("POST", MAPS, { metadata })).status === 201) acknowledged.push(metadata.name);
      }
    });
    const untilMore = (before = acknowledged.length) => until(() => acknowledged.length > before + 20);
    await untilMore();
    const leader = await plane.leader();
    await leader.end("SIGKILL");
    await untilMore();
    stopping.abort();
    await Promise.all(writers);
    // After the second death, a majority needs the member that has returned.
    await plane.restart(leader);
    await plane.members.find((member) => member !== leader)!.end("SIGKILL");
    const last = { metadata: { name: "last", labels: { group: "failover" } } };
    await until(async () => expect((await server.send("POST", MAPS, last)).status).toBeOneOf([201, 409]));
    // On a slow machine, a compaction can overtake the API server's own watch. It then ends ours, as it would with etcd.
    await until(() => expect(watched.includes("last") || watch.readableEnded).toBe(true));
    watch.destroy();
    const { items } = await ask<List>("GET", selected);
    const listed = items
      .toSorted((a, b) => Number(a.metadata.resourceVersion) - Number(b.metadata.resourceVersion))
      .map(({ metadata }) => metadata.name);
    expect(watched).toEqual(listed.slice(0, Math.max(1, watched.length)));
    // Unlike lists, these reads bypass the cache.
    for (const name of acknowledged) await ask("GET", `${MAPS}/${name}`);
    expect(listed).toEqual(expect.arrayContaining(acknowledged));
  });

  async function cachedReads(): Promise<number> {
    const { body } = await server.send("GET", "/metrics");
    const pattern =
      /^apiserver_watch_cache_consistent_read_total\{fallback="false",.*resource="configmaps",success="true"\} (\d+)/m;
    return Number(pattern.exec(body)?.[1] ?? 0);
  }
});
