/** A machine that runs a keeper. It has a real directory, because that is a part of the keeper. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import {
  DirectoryBackup,
  Keeper,
  KeeperDirectory,
  makeToken,
  type Grant,
  type KeeperOptions,
} from "../../../packages/keeper/src/index.ts";
import {
  SEED_BYTES,
  signerFromSeed,
  type Clock,
  type PubKey,
  type Signer,
} from "../../../packages/model/src/index.ts";
import type { Transport } from "../../../packages/net/src/index.ts";
import { Wiretap } from "../../../packages/proof/sim/src/life/keeper/wiretap.ts";
import type { Prng } from "../../../packages/proof/sim/src/prng.ts";

const TOKEN_LIFE_MS = 86_400_000;

interface KeeperHostOptions {
  readonly directory: string;
  readonly random: Prng;
  readonly clock: Clock;
  readonly connect: (key: PubKey) => Transport;
  readonly addresses: readonly string[];
  readonly onWarning: (line: string) => void;
}

export class KeeperHost {
  readonly #options: KeeperHostOptions;
  readonly signer: Signer;
  readonly #tokenKey: Signer;
  readonly #wiretap: Wiretap;
  readonly #logged: string[] = [];
  #keeper: Keeper | undefined;
  readonly directory: string;

  constructor(options: KeeperHostOptions) {
    const { random } = options;
    this.#options = options;
    this.signer = signerFromSeed(random.fork("key").bytes(SEED_BYTES));
    this.#tokenKey = signerFromSeed(random.fork("token key").bytes(SEED_BYTES));
    this.#wiretap = new Wiretap(random.fork("wiretap"));
    this.directory = options.directory;
  }

  get self(): PubKey {
    return this.signer.publicKey;
  }

  /** The previous keeper must be closed. */
  start({ backupDirectory, ...given }: Partial<KeeperOptions> & { backupDirectory?: string } = {}): Keeper {
    const { directory, random, clock, connect, onWarning } = this.#options;
    const { signer = this.signer } = given;
    const backup =
      backupDirectory === undefined ? undefined : new DirectoryBackup(directory, backupDirectory);
    this.#keeper = new Keeper({
      disk: new KeeperDirectory({ directory, backup, random, clock }),
      transport: this.#wiretap.around(connect(signer.publicKey)),
      signer,
      tokenKey: this.#tokenKey.publicKey,
      clock,
      random,
      log: (...line) => {
        this.#logged.push(JSON.stringify(line));
        if (line[0] === "warn") onWarning(JSON.stringify(line));
      },
      ...given,
    });
    return this.#keeper;
  }

  async stop(): Promise<void> {
    await this.#keeper?.close();
  }

  /** Its identity and addresses, without a grant. */
  address(): string {
    return makeToken({ identity: this.self, addresses: this.#options.addresses });
  }

  token(changes: Partial<Grant> = {}, tokenKey = this.#tokenKey): string {
    const issuedMs = Math.floor(this.#options.clock.now());
    const usual = {
      account: "a",
      quotaBytes: 1 << 30,
      teamCountMax: 10,
      expiresMs: issuedMs + TOKEN_LIFE_MS,
    };
    const grant = { ...usual, issuedMs, ...changes };
    return makeToken({ identity: this.self, addresses: this.#options.addresses }, { grant, tokenKey });
  }

  /** Those that occur in its directory, in what it has received, or in its log. */
  leaked<Secret extends string | Uint8Array>(secrets: readonly Secret[]): Secret[] {
    const all = readdirSync(this.directory, { recursive: true, withFileTypes: true })
      .filter((each) => each.isFile())
      .map((each) => readFileSync(join(each.parentPath, each.name)));
    all.push(Buffer.concat(this.#wiretap.received), Buffer.from(this.#logged.join()));
    return secrets.filter((secret) => all.some((bytes) => bytes.includes(Buffer.from(secret))));
  }
}
