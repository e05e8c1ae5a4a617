/** Reads an OCI archive as a runtime does, with the system's `tar`. */
import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect } from "vitest";

export interface UnpackedImage {
  readonly name: string;
  readonly root: string;
  readonly config: {
    readonly Entrypoint: readonly string[];
    readonly Cmd: readonly string[];
    readonly Env: readonly string[];
    readonly WorkingDir: string;
    readonly User?: string;
  };
}

interface Descriptor {
  readonly digest: string;
  readonly size: number;
  readonly annotations: Readonly<Record<string, string>>;
}

export function unpackImage(archive: Buffer, directory: string): UnpackedImage {
  const layout = join(directory, "layout");
  const root = join(directory, "root");
  extract(archive, layout);
  const pathOf = ({ digest }: Descriptor): string => `blobs/${digest.replace(":", "/")}`;
  const file = (path: string): Buffer => readFileSync(join(layout, path));
  const blob = (descriptor: Descriptor): Buffer => {
    const bytes = file(pathOf(descriptor));
    expect({ digest: digestOf(bytes), size: bytes.length }).toEqual({
      digest: descriptor.digest,
      size: descriptor.size,
    });
    return bytes;
  };
  const [first] = (json(file("index.json")) as { manifests: [Descriptor] }).manifests;
  const name = first.annotations["io.containerd.image.name"]!;
  const manifest = json(blob(first)) as { config: Descriptor; layers: Descriptor[] };
  const { config, rootfs } = json(blob(manifest.config)) as UnpackedImage & {
    rootfs: { diff_ids: string[] };
  };
  const layers = manifest.layers.map((layer) => gunzipSync(blob(layer), { chunkSize: 1 << 20 }));
  expect(layers.map(digestOf)).toEqual(rootfs.diff_ids);
  expect(json(file("manifest.json"))).toEqual([
    { Config: pathOf(manifest.config), RepoTags: [name], Layers: manifest.layers.map(pathOf) },
  ]);
  for (const layer of layers) extract(layer, root);
  return { name, root, config };
}

function extract(archive: Buffer, into: string): void {
  mkdirSync(into, { recursive: true });
  execFileSync("tar", ["--extract", "--no-same-owner", "--file=-", `--directory=${into}`], {
    input: archive,
  });
}

function json(bytes: Buffer): unknown {
  return JSON.parse(bytes.toString());
}

function digestOf(bytes: Buffer): string {
  return `sha256:${hash("sha256", bytes)}`;
}
