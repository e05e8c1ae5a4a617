/** Runs Kubernetes' API server on loopback, with its own certificate and one token. */
import { spawn, type ChildProcess } from "node:child_process";
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { freePorts } from "../free-ports.ts";

export interface ApiServerOptions {
  readonly directory: string;
  /** They must name the storage. */
  readonly flags: readonly string[];
}

export interface Reply {
  readonly status: number;
  readonly body: string;
}

const RETRY_MS = 100;

export class ApiServer implements AsyncDisposable {
  readonly #directory: string;
  readonly #port: number;
  readonly #token = randomUUID();
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown>;
  #log = "";

  private constructor({ directory, flags }: ApiServerOptions, port: number) {
    this.#directory = directory;
    this.#port = port;
    const args = [
      ...[`--secure-port=${port}`, "--bind-address=127.0.0.1"],
      ...["--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none"],
      ...["--service-cluster-ip-range=10.0.0.0/24", ...this.#credentialFlags(), ...flags],
    ];
    this.#child = spawn("kube-apiserver", args, { stdio: ["ignore", "ignore", "pipe"] });
    this.#child.stderr!.setEncoding("utf8").on("data", (chunk: string) => (this.#log += chunk));
    this.#closed = once(this.#child, "close");
  }

  static async start(options: ApiServerOptions): Promise<ApiServer> {
    const [port] = await freePorts(1);
    return new ApiServer(options, port!);
  }

  get log(): string {
    return this.#log;
  }

  async untilReady(): Promise<void> {
    while (this.#child.exitCode === null && this.#child.signalCode === null) {
      // The server refuses connections until it listens.
      const reply = await this.send("GET", "/readyz").catch(() => undefined);
      if (reply?.status === 200) return;
      await delay(RETRY_MS);
    }
    throw new Error(`kube-apiserver has ended:\n${this.#log}`);
  }

  async send(method: string, path: string, body?: object): Promise<Reply> {
    const response = await this.open(method, path, body);
    return { status: response.statusCode!, body: await text(response) };
  }

  async open(method: string, path: string, body?: object): Promise<IncomingMessage> {
    const ca = readFileSync(join(this.#directory, "apiserver.crt"));
    const headers = { authorization: `Bearer ${this.#token}`, "content-type": "application/json" };
    const sent = request({ host: "127.0.0.1", port: this.#port, method, path, headers, ca });
    sent.end(JSON.stringify(body));
    return ((await once(sent, "response")) as [IncomingMessage])[0];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.#closed;
  }

  #credentialFlags(): string[] {
    const tokens = join(this.#directory, "tokens.csv");
    const key = join(this.#directory, "accounts.key");
    mkdirSync(this.#directory, { recursive: true });
    writeFileSync(tokens, `${this.#token},admin,1,system:masters\n`);
    const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
    writeFileSync(key, privateKey.export({ type: "sec1", format: "pem" }));
    return [
      ...[`--cert-dir=${this.#directory}`, `--token-auth-file=${tokens}`, "--anonymous-auth=false"],
      ...[`--service-account-key-file=${key}`, `--service-account-signing-key-file=${key}`],
      "--service-account-issuer=https://127.0.0.1",
    ];
  }
}
