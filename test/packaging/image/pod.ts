/** Runs the container of a pod's manifest, and probes it, as the kubelet would. */
import { expect } from "vitest";
import { until } from "../../harness/until.ts";
import { Container } from "./container.ts";
import type { Place, Site } from "./site.ts";
import type { UnpackedImage } from "./unpacked-image.ts";

type ProbeName = "startupProbe" | "livenessProbe" | "readinessProbe";

interface ContainerSpec extends Record<
  ProbeName,
  { httpGet: { host?: string; path: string; port: string } }
> {
  readonly image: string;
  readonly command?: string[];
  readonly args?: string[];
  readonly env?: { name: string; valueFrom: { fieldRef: { fieldPath: string } } }[];
  readonly ports: { name: string; containerPort: number }[];
  readonly volumeMounts: { name: string; mountPath: string }[];
}

export interface PodSpec {
  readonly containers: readonly [ContainerSpec];
  readonly securityContext: { readonly runAsUser?: number };
  readonly volumes: readonly { name: string; hostPath?: { path: string } }[];
}

export interface PodOptions {
  readonly image: UnpackedImage;
  readonly site: Site;
  readonly place: Place;
  /** Also names the directory of the pod's volumes, which stands for `/` of its machine. */
  readonly name: string;
  /** The data of the config map in `envFrom`. */
  readonly settings?: Readonly<Record<string, string>>;
}

/** Only prevents the tests from hanging. */
export class Pod extends Container {
  readonly place: Place;
  readonly #spec: ContainerSpec;

  constructor({ containers: [spec], securityContext, volumes }: PodSpec, options: PodOptions) {
    const { image, site, place, name, settings } = options;
    const fields: Record<string, string> = { "metadata.name": name, "metadata.namespace": "default" };
    const own = (spec.env ?? []).map((each) => [each.name, fields[each.valueFrom.fieldRef.fieldPath]]);
    const env = { ...settings, ...Object.fromEntries(own) } as Record<string, string>;
    const mounts = spec.volumeMounts.map((mount) => {
      const path = volumes.find((volume) => volume.name === mount.name)?.hostPath?.path ?? mount.name;
      return [mount.mountPath, site.volume(`${name}/${path}`)] as const;
    });
    super({
      ...{ image, network: place.network, command: spec.command, env, user: securityContext.runAsUser },
      args: spec.args?.map((word) => word.replace(/\$\((\w+)\)/g, (all, key: string) => env[key] ?? all)),
      mounts: { "/etc/resolv.conf": site.resolver, ...Object.fromEntries(mounts) },
    });
    this.place = place;
    this.#spec = spec;
  }

  /** Returns the HTTP status, or 0 if nothing answers. */
  async probe(name: ProbeName): Promise<number> {
    const { host = this.place.address, path, port } = this.#spec[name].httpGet;
    const url = `http://${host}:${this.#spec.ports.find((each) => each.name === port)!.containerPort}${path}`;
    return Number(
      await this.place.network.sh(`curl -s --noproxy '*' -o /dev/null -w '%{http_code}' ${url} || true`),
    );
  }

  async until(name: ProbeName): Promise<void> {
    await until(async () => expect(!this.isRunning || (await this.probe(name)) === 200).toBe(true));
    expect(this.isRunning, this.output).toBe(true);
  }
}
