/** Builds the image, and runs its unpacked layers with kubeadm's manifest and with the files in `deploy`. */
import { globSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { until } from "../../harness/until.ts";
import { runKubeadm, versionOf } from "../../../packages/proof/testkit/src/clusters/index.ts";
import { latticeImage } from "../../../scripts/image/lattice-image.ts";
import { ociArchive } from "../../../scripts/image/oci-archive.ts";
import { whyNoLibraries } from "../../../scripts/image/system-libraries.ts";
import { hasContainers } from "../../container.ts";
import { test } from "../../reach/internet.ts";
import { Container } from "./container.ts";
import { Pod, type PodSpec } from "./pod.ts";
import { Site } from "./site.ts";
import { unpackImage, type UnpackedImage } from "./unpacked-image.ts";

interface Service {
  readonly image: string;
  readonly command: string[];
  readonly environment?: Record<string, string>;
  readonly user: string;
  readonly tmpfs: string[];
  readonly volumes: string[];
  readonly healthcheck: { readonly test: string[] };
}

const CLUSTER = ["lattice", "cluster"];
const TIMEOUT = "--timeout=60s";

const deployed = (file: string): string =>
  readFileSync(join(import.meta.dirname, "../../../deploy", file), "utf8");

describe.skipIf(!hasContainers || whyNoLibraries() !== undefined)("the image", () => {
  let directory: string;
  let image: UnpackedImage;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "lattice-image-"));
    // Compression would take most of the time.
    image = unpackImage(ociArchive(await latticeImage(), 0), directory);
  });

  afterAll(() => rmSync(directory, { recursive: true }));

  test("has the same bytes in another build, with another umask", async () => {
    const umask = process.umask(0o077);
    const again = ociArchive(await latticeImage().finally(() => process.umask(umask)), 0);
    // The index holds the digest of everything else.
    expect(again.includes(readFileSync(join(directory, "layout/index.json")))).toBe(true);
  });

  test("has the licences of its parts", () => {
    const licences = [
      ...["libc6", "libgcc-s1", "libstdc++6"].map((name) => `usr/share/doc/${name}/copyright`),
      ...["usr/share/common-licenses/LGPL-2.1", "usr/share/doc/node/LICENSE"],
      ...["usr/local/lib/lattice/LICENSE", "usr/local/lib/lattice/THIRD-PARTY-NOTICES.txt"],
      "usr/local/lib/lattice/node_modules/THIRD-PARTY-NOTICES.txt",
    ];
    expect(globSync(licences, { cwd: image.root }).toSorted()).toEqual(licences.toSorted());
  });

  test.skipIf(versionOf("kubeadm", "version") === undefined)(
    "runs kubeadm's static pod",
    async ({ internet }) => {
      const site = await Site.open(internet);
      const place = await site.place();
      const manifest = await runKubeadm({ root: site.volume("machine"), address: place.address });
      const pod = new Pod((parse(manifest) as { spec: PodSpec }).spec, {
        image,
        site,
        place,
        name: "machine",
      });
      await pod.until("startupProbe");
      expect([await pod.probe("livenessProbe"), await pod.probe("readinessProbe")]).toEqual([200, 200]);
      const pki = "/etc/kubernetes/pki/etcd";
      const tls = [`--cacert=${pki}/ca.crt`, `--cert=${pki}/server.crt`, `--key=${pki}/server.key`, TIMEOUT];
      await pod.exec(...CLUSTER, "snapshot", "save", "/var/lib/etcd/backup.db", ...tls);
      expect(await pod.stop()).toBe(0);
      expect(readdirSync(site.volume("machine/var/lib/etcd"))).toEqual(
        expect.arrayContaining(["backup.db", "log"]),
      );
    },
  );

  test("runs the StatefulSet, while names appear late, addresses change and a volume is lost", async ({
    internet,
  }) => {
    const site = await Site.open(internet);
    const { metadata, spec } = parseAllDocuments(deployed("statefulset.yaml")).at(-1)!.toJS() as {
      metadata: { name: string };
      spec: { serviceName: string; replicas: number; template: { spec: PodSpec } };
    };
    expect(spec.template.spec.containers[0].image).toBe(image.name);
    const nameOf = (at: number): string => `${metadata.name}-${at}`;
    const hostOf = (at: number): string => `${nameOf(at)}.${spec.serviceName}.default.svc`;
    const start = async (at: number, settings = {}): Promise<Pod> =>
      new Pod(spec.template.spec, { image, site, place: await site.place(), name: nameOf(at), settings });
    const publish = (pod: Pod, at: number): void => site.publish(`${hostOf(at)}.cluster.local`, pod.place);

    const pods = await Promise.all(Array.from({ length: spec.replicas }, (_, at) => start(at)));
    for (const pod of pods) await pod.until("startupProbe");
    pods.forEach(publish);
    for (const pod of pods) await pod.until("readinessProbe");
    const [first, second, third] = pods as [Pod, Pod, Pod];
    await first.exec(...CLUSTER, "put", "color", "red", TIMEOUT);

    expect(await second.stop()).toBe(0);
    const moved = await start(1);
    publish(moved, 1);
    await moved.until("readinessProbe");

    await third.stop("SIGKILL");
    rmSync(site.volume(nameOf(2)), { recursive: true });
    await first.exec(...CLUSTER, "member", "remove", nameOf(2), TIMEOUT);
    const add = () => first.exec(...CLUSTER, "member", "add", `${hostOf(2)}:2380`, TIMEOUT);
    await until(async () => expect(await add()).toBeDefined());
    const replaced = await start(2, { ETCD_INITIAL_CLUSTER_STATE: "existing" });
    publish(replaced, 2);
    await replaced.until("readinessProbe");
    expect(await replaced.exec(...CLUSTER, "get", "color", TIMEOUT)).toBe("red");
  });

  describe("with the compose file", () => {
    const { services } = parse(deployed("compose.yaml"), { merge: true }) as {
      services: Record<string, Service>;
    };

    /** Resolves when the service is healthy. */
    async function up(site: Site, name: string): Promise<Container> {
      const { command, environment, user, tmpfs, volumes, healthcheck, ...service } = services[name]!;
      expect(service.image).toBe(image.name);
      const place = await site.place();
      site.publish(name, place);
      const mounts = [...volumes, ...tmpfs.map((path) => `${name}-tmp:${path}`)]
        .map((text) => text.split(":") as [string, string])
        .map(([volume, path]) => [path, site.volume(volume)] as const);
      const container = new Container({
        ...{ image, network: place.network, args: command, env: environment, user: Number.parseInt(user) },
        mounts: { "/etc/resolv.conf": site.resolver, ...Object.fromEntries(mounts) },
      });
      await until(() => expect(container.output).toMatch(/serves clients|ready/));
      await until(async () => expect(await container.exec(...healthcheck.test.slice(1))).toBeDefined());
      return container;
    }

    test("runs three members", async ({ internet }) => {
      const site = await Site.open(internet);
      const [first, , third] = await Promise.all([up(site, "n1"), up(site, "n2"), up(site, "n3")]);
      await first.exec(...CLUSTER, "put", "color", "red", TIMEOUT);
      expect(await third.exec(...CLUSTER, "get", "color", "--endpoints=n2:2379", TIMEOUT)).toBe("red");
    });

    test("runs a node, which a node with the image's defaults joins", async ({ internet }) => {
      const site = await Site.open(internet);
      const { network } = await site.place();
      const other = new Container({ image, network, mounts: { "/var/lib/lattice": site.volume("other") } });
      const node = await up(site, "node");
      await node.exec("lattice", "store", "create", "--root");
      await node.exec("lattice", "put", "color", "red");
      const { token } = JSON.parse(await node.exec("lattice", "peer", "invite", "--json")) as {
        token: string;
      };
      await until(() => expect(other.output).toContain("ready"));
      await other.exec("lattice", "team", "join", token);
      await until(async () => expect(await other.exec("lattice", "get", "color")).toBe("red"));
      expect([await node.stop(), await other.stop()]).toEqual([0, 0]);
    });
  });

  test("runs a keeper in its volume", async ({ internet }) => {
    const mounts = { "/var/lib/lattice": internet.directory };
    const keeper = new Container({
      image,
      network: internet.core,
      args: ["keeper", "--backup", "backup"],
      mounts,
    });
    await until(() => expect(keeper.output).toContain("ready, data /var/lib/lattice/keeper"));
    expect(await keeper.exec("lattice", "keeper", "token", "acme")).toMatch(/^latticekeeper1/);
    expect(await keeper.stop()).toBe(0);
  });

  test("ends on a second SIGTERM although it is the first process", async ({ internet }) => {
    const module = join(internet.directory, "never-loaded.mjs");
    writeFileSync(module, 'console.log("loading"); await new Promise(() => setInterval(() => {}, 1000));');
    const container = new Container({
      ...{
        image,
        network: internet.core,
        args: ["--daemon", "--data=/tmp/node", "--types=/tmp/never-loaded.mjs"],
      },
      mounts: { "/tmp": internet.directory },
    });
    await until(() => expect(container.output).toContain("loading"));
    const isEnded = (): boolean => {
      void container.stop();
      return !container.isRunning;
    };
    await until(() => expect(isEnded()).toBe(true));
    expect(await container.ended).toBe(143);
  });

  test("loads all its native code", async ({ internet }) => {
    const files = globSync("usr/**/*.node", { cwd: image.root });
    const script = "for (const file of process.argv.slice(1)) require('/' + file)";
    const container = new Container({
      image,
      network: internet.core,
      command: ["node", "-e", script, ...files],
      mounts: {},
    });
    expect([files.length, await container.ended, container.output]).toEqual([5, 0, ""]);
  });
});
