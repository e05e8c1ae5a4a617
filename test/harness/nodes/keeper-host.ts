/** Runs a keeper, with its keys and tokens. Its teams are in memory or in a directory, or on real engines after `useFleet`. */
import { makeToken, type Grant, type Keeper } from "../../../packages/keeper/src/index.ts";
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
import { DirectorySite } from "../keepers/directory-site.ts";
import type { KeeperSite, SiteOptions, SitePorts } from "../keepers/keeper-site.ts";
import { MemorySite, needsDirectory } from "../keepers/memory-site.ts";

const TOKEN_LIFE_MS = 86_400_000;

interface SiteChoice extends SitePorts {
  /** Default: it has a directory. A fleet ignores this. */
  readonly isInMemory?: boolean;
}

export const keeperMode = {
  newSite: (ports: SiteChoice): KeeperSite =>
    ports.isInMemory === true ? new MemorySite() : new DirectorySite(ports),
};

/** False if `describeInFleet` has loaded this test file. It then leaves out the tests of a directory's backup, damage and full disk. */
export function hasDirectory({ url }: ImportMeta): boolean {
  return !url.endsWith("?fleet");
}

interface KeeperHostOptions extends SiteChoice {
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
  readonly site: KeeperSite;

  constructor(options: KeeperHostOptions) {
    const { random } = options;
    this.#options = options;
    this.signer = signerFromSeed(random.fork("key").bytes(SEED_BYTES));
    this.#tokenKey = signerFromSeed(random.fork("token key").bytes(SEED_BYTES));
    this.#wiretap = new Wiretap(random.fork("wiretap"));
    this.site = keeperMode.newSite(options);
  }

  get self(): PubKey {
    return this.signer.publicKey;
  }

  get directory(): string {
    return this.site instanceof MemorySite ? needsDirectory() : this.#options.directory;
  }

  /** The previous keeper must be closed. */
  start(given: Partial<SiteOptions> = {}): Keeper {
    const { random, clock, connect, onWarning } = this.#options;
    const { signer = this.signer } = given;
    return this.site.start({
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
  }

  async stop(): Promise<void> {
    await this.site.stop();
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

  /** Those that occur in what it has stored, in what it has received, or in its log. */
  async leaked<Secret extends string | Uint8Array>(secrets: readonly Secret[]): Promise<Secret[]> {
    const all = await this.site.contents();
    all.push(Buffer.concat(this.#wiretap.received), Buffer.from(this.#logged.join()));
    return secrets.filter((secret) => all.some((bytes) => bytes.includes(Buffer.from(secret))));
  }
}
