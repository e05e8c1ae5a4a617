/** What the container image holds. The layers that change least come first. */
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { stageCommand } from "../package/command.ts";
import { thirdPartyNotices } from "../package/notices.ts";
import { readManifest } from "../package/pack.ts";
import { root } from "../run.ts";
import type { Image } from "./oci-archive.ts";
import { systemLibraries } from "./system-libraries.ts";
import type { Entry } from "./tar.ts";

const BIN = "usr/local/bin";
const COMMAND = "usr/local/lib/lattice";
const DATA = "var/lib/lattice";
const USER = 65_532;

const MODULES = join(root, "node_modules");
/** The version of the lock file, whichever one runs this script. */
const NODE = join(MODULES, `node-linux-${process.arch}`);

const SYSTEM: readonly Entry[] = [
  { path: "etc/passwd", content: `root:x:0:0::/${DATA}:\nlattice:x:${USER}:${USER}::/${DATA}:\n` },
  { path: "etc/group", content: `root:x:0:\nlattice:x:${USER}:\n` },
  { path: "etc/nsswitch.conf", content: "hosts: files dns\n" },
  { path: "tmp", mode: 0o1777 },
  // A new volume of Docker or Podman gets the owner of this directory.
  { path: DATA, owner: USER },
];

/** The command must be built. */
export async function latticeImage(): Promise<Image> {
  const { version, license } = readManifest(join(root, "apps/cli"));
  const natives = nativeFiles();
  const programs = natives.filter((file) => file.endsWith(".node")).map((file) => join(MODULES, file));
  const folders = natives
    .filter((file) => basename(file) === "package.json")
    .map((file) => join(MODULES, dirname(file)));
  return {
    // No runtime looks for this name in a public registry.
    name: `localhost/lattice:${version}`,
    // There is no `User`: kubeadm's pod names none, and only root can read its keys.
    config: {
      Entrypoint: ["lattice"],
      Cmd: ["--daemon", "--listen", "0.0.0.0:4001"],
      Env: [`PATH=/${BIN}`, `LATTICE_DATA=/${DATA}/node`, `LATTICE_KEEPER_DATA=/${DATA}/keeper`],
      WorkingDir: `/${DATA}`,
      Labels: { "org.opencontainers.image.version": version, "org.opencontainers.image.licenses": license },
    },
    layers: [
      [...SYSTEM, ...systemLibraries([join(NODE, "bin/node"), ...programs])],
      [
        { path: `${BIN}/node`, content: readFileSync(join(NODE, "bin/node")), mode: 0o755 },
        { path: "usr/share/doc/node/LICENSE", content: readFileSync(join(NODE, "LICENSE")) },
      ],
      [
        ...copies(natives, { from: MODULES, to: `${COMMAND}/node_modules` }),
        { path: `${COMMAND}/node_modules/THIRD-PARTY-NOTICES.txt`, content: thirdPartyNotices(folders) },
      ],
      await command(),
    ],
  };
}

/** The files of the packages with native code, except for builds for musl and for single versions of Node. */
function nativeFiles(): string[] {
  return Object.keys(readManifest(root)["optionalDependencies"] as object)
    .filter((name) => existsSync(join(MODULES, name)))
    .flatMap((name) => filesIn(join(MODULES, name)).map((file) => join(name, file)))
    .filter((file) => !/musl|\.abi\d+\./.test(file));
}

async function command(): Promise<Entry[]> {
  const folder = mkdtempSync(join(tmpdir(), "lattice-image-"));
  try {
    const manifest = await stageCommand(folder);
    const entry = `${COMMAND}/dist/lattice.js`;
    // The image has no `env`.
    const script = readFileSync(join(folder, "dist/lattice.js"), "utf8").replace(/^#!.*/, `#!/${BIN}/node`);
    return [
      ...copies(filesIn(folder), { from: folder, to: COMMAND }),
      { path: entry, content: script, mode: 0o755 },
      { path: `${COMMAND}/package.json`, content: JSON.stringify(manifest, null, 2) },
      { path: `${COMMAND}/LICENSE`, content: readFileSync(join(root, "LICENSE")) },
      ...["lattice", "etcd"].map((name) => ({ path: `${BIN}/${name}`, target: `/${entry}` })),
    ];
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function filesIn(folder: string): string[] {
  return globSync("**/*", { cwd: folder }).filter((file) => statSync(join(folder, file)).isFile());
}

function copies(files: readonly string[], { from, to }: { from: string; to: string }): Entry[] {
  return files.map((file) => ({ path: join(to, file), content: readFileSync(join(from, file)) }));
}
