/** Packs an image as a tar archive with the OCI image layout. */
import { hash } from "node:crypto";
import { constants, gzipSync } from "node:zlib";
import { tar, type Entry } from "./tar.ts";

export interface Image {
  /** With the registry and the tag. */
  readonly name: string;
  /** How a runtime starts it: the field `config` of the image configuration. */
  readonly config: object;
  readonly layers: readonly (readonly Entry[])[];
}

interface Blob extends Entry {
  readonly descriptor: { readonly mediaType: string; readonly digest: string; readonly size: number };
}

const OCI = "application/vnd.oci.image";
const PLATFORM = { architecture: process.arch === "x64" ? "amd64" : process.arch, os: "linux" };

/** `level` is that of gzip. */
export function ociArchive(image: Image, level: number = constants.Z_DEFAULT_COMPRESSION): Buffer {
  const { name } = image;
  const plain = image.layers.map(tar);
  const layers = plain.map((bytes) => blob("layer.v1.tar+gzip", gzipSync(bytes, { level })));
  const rootfs = { type: "layers", diff_ids: plain.map(digestOf) };
  const config = blob("config.v1+json", JSON.stringify({ ...PLATFORM, config: image.config, rootfs }));
  const manifest = blob(
    "manifest.v1+json",
    document("manifest", { config: config.descriptor, layers: layers.map(({ descriptor }) => descriptor) }),
  );
  const annotations = { "org.opencontainers.image.ref.name": name, "io.containerd.image.name": name };
  const index = document("index", {
    manifests: [{ ...manifest.descriptor, platform: PLATFORM, annotations }],
  });
  // Without containerd's image store, Docker reads only this file.
  const forDocker = [{ Config: config.path, RepoTags: [name], Layers: layers.map(({ path }) => path) }];
  return tar([
    { path: "oci-layout", content: JSON.stringify({ imageLayoutVersion: "1.0.0" }) },
    { path: "index.json", content: index },
    { path: "manifest.json", content: JSON.stringify(forDocker) },
    ...[manifest, config, ...layers],
  ]);
}

function document(kind: string, fields: object): string {
  return JSON.stringify({ schemaVersion: 2, mediaType: `${OCI}.${kind}.v1+json`, ...fields });
}

function blob(type: string, content: Uint8Array | string): Blob {
  const digest = digestOf(content);
  const descriptor = { mediaType: `${OCI}.${type}`, digest, size: Buffer.byteLength(content) };
  return { path: `blobs/${digest.replace(":", "/")}`, content, descriptor };
}

function digestOf(content: Uint8Array | string): string {
  return `sha256:${hash("sha256", content)}`;
}
