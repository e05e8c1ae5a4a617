/** Runs an unpacked image as the first process of its namespaces, with a read-only root and no file of this machine. */
import { spawnSync, type ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, mkdirSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Namespace } from "../../reach/namespace.ts";
import type { UnpackedImage } from "./unpacked-image.ts";

export interface ContainerOptions {
  readonly image: UnpackedImage;
  readonly network: Namespace;
  /** Replaces the entry point, and drops the image's arguments. */
  readonly command?: readonly string[] | undefined;
  readonly args?: readonly string[] | undefined;
  readonly env?: Readonly<Record<string, string>> | undefined;
  readonly user?: number | undefined;
  /** The file or directory of this machine for each path in the container. */
  readonly mounts: Readonly<Record<string, string>>;
}

export class Container {
  /** Resolves with the exit code. */
  readonly ended: Promise<number | null>;
  readonly #options: ContainerOptions;
  readonly #child: ChildProcessWithoutNullStreams;
  #output = "";

  constructor(options: ContainerOptions) {
    this.#options = options;
    const namespaces = ["unshare", "--mount", "--pid", "--fork", "--kill-child"];
    this.#child = options.network.spawn([
      ...namespaces,
      "sh",
      "-ec",
      mounting(options),
      "sh",
      ...starting(options),
    ]);
    for (const stream of [this.#child.stdout, this.#child.stderr])
      stream.setEncoding("utf8").on("data", (text: string) => (this.#output += text));
    this.ended = once(this.#child, "close").then(([code]) => code as number | null);
  }

  get output(): string {
    return this.#output;
  }

  get isRunning(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** Like `docker exec`, but with process ids of its own. Returns the output, and throws if the command fails. */
  async exec(...command: readonly string[]): Promise<string> {
    const other = new Container({ ...this.#options, command, args: [] });
    if ((await other.ended) !== 0) throw new Error(`${command.join(" ")}: ${other.output}\n${this.output}`);
    return other.output.trimEnd();
  }

  /** Signals the first process, and resolves with the exit code. */
  stop(signal: NodeJS.Signals = "SIGTERM"): Promise<number | null> {
    const { pid } = this.#child;
    // The process may have ended by now.
    const script = `kill -s ${signal.slice("SIG".length)} $(cat /proc/${pid}/task/${pid}/children)`;
    if (this.isRunning) spawnSync("sh", ["-c", script]);
    return this.ended;
  }
}

function mounting({ image: { root }, mounts }: ContainerOptions): string {
  const bound = Object.entries({ "/dev/null": "/dev/null", "/dev/urandom": "/dev/urandom", ...mounts });
  for (const path of ["dev", "proc"]) mkdirSync(join(root, path), { recursive: true });
  for (const [path, source] of bound) {
    if (statSync(source).isDirectory()) mkdirSync(join(root, path), { recursive: true });
    else appendFileSync(join(root, path), "");
  }
  return [
    `mount --bind -o ro '${root}' '${root}'`,
    `mount -t proc proc '${root}/proc'`,
    ...bound.map(([path, source]) => `mount --bind '${source}' '${root}${path}'`),
    'exec "$@"',
  ].join("\n");
}

/** A user other than root loses all capabilities when the command starts. */
function starting({ image: { root, config }, command, args, env = {}, user }: ContainerOptions): string[] {
  const id = user ?? config.User ?? 0;
  return [
    ...["env", "-i", ...config.Env, ...Object.entries(env).map((pair) => pair.join("="))],
    ...[
      "/usr/bin/unshare",
      `--map-user=${id}`,
      `--map-group=${id}`,
      `--root=${root}`,
      `--wd=${config.WorkingDir}`,
    ],
    ...(command ?? config.Entrypoint),
    ...(args ?? (command === undefined ? config.Cmd : [])),
  ];
}
