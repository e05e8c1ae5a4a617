/** An honest device with its keys. It reads the root of its site, and may have its own copy of the encrypted child, the *vault*. */
import { openStoreAt, type Offered, type Store } from "@lattice/kernel";
import { RootRoles, unlock } from "@lattice/kernel/internal";
import { RootCipher, type Recipient, type wrap } from "@lattice/keyring";
import { kvstore, type KvStoreClient } from "@lattice/kvstore";
import { HybridClock, sha256, storeIdOf, type IntentionId } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { SimDisk } from "../disk/sim-disk.ts";
import { simPlace } from "../disk/sim-place.ts";
import type { Key, Turn } from "../people/cast.ts";
import type { Site } from "../people/site.ts";

export interface HolderOptions extends Turn {
  readonly key: Key;
  readonly self: Recipient;
  readonly wrap: typeof wrap;
  readonly genesis: Offered;
  readonly onKeyWritten: (holder: Holder, id: IntentionId) => void;
}

export class Holder {
  readonly #options: HolderOptions;
  #disk: SimDisk | undefined;
  #cipher: RootCipher;
  #root: Store | undefined;
  #vault: Store<KvStoreClient> | undefined;
  /** What the vault last saw of the root. */
  #followed = "";
  readonly key: Key;

  constructor(options: HolderOptions) {
    this.#options = options;
    this.key = options.key;
    this.#cipher = this.#newCipher();
  }

  get site(): Site {
    return this.#options.cast.siteOf(this.key);
  }

  /** A device changes its site at the end of a plan, and a site its root after a rebuild. */
  get cipher(): RootCipher {
    const { root } = this.site;
    if (root !== this.#root) this.#cipher.follow(root);
    this.#root = root;
    return this.#cipher;
  }

  get hasVault(): boolean {
    return this.#disk !== undefined;
  }

  /** Resolves when its state has followed the members and the keys. */
  async vault(): Promise<Store<KvStoreClient>> {
    const { cipher, site } = this;
    this.#vault ??= await this.#open(cipher);
    const now = `${site.name} ${site.root.log.head.wseq}`;
    if (now !== this.#followed) await this.#vault.reconsider({ rolesChanged: true });
    this.#followed = now;
    await this.#vault.state!.rebuilt();
    if (await unlock(this.#vault)) this.#options.cast.trace.count("rebuilds for a key that came late");
    await this.#vault.state!.rebuilt();
    return this.#vault;
  }

  /** It forgets all that is not in a log. */
  async restart(): Promise<void> {
    await this.#vault?.close();
    [this.#vault, this.#root, this.#cipher, this.#followed] = [undefined, undefined, this.#newCipher(), ""];
  }

  #newCipher(): RootCipher {
    const write = async (system: weaver.SystemOp): Promise<void> => {
      const { site } = this;
      const [id] = await site.write(site.root, this.key.signer(), [{ op: { oneofKind: "system", system } }]);
      this.#options.onKeyWritten(this, id!);
    };
    return new RootCipher({ ...this.#options, write });
  }

  #open(cipher: RootCipher): Promise<Store<KvStoreClient>> {
    const { cast, random, genesis } = this.#options;
    const { clock, queue: scheduler } = cast;
    const disk = (this.#disk ??= new SimDisk({ scheduler, random, owner: this.key.name }));
    return openStoreAt({
      place: simPlace({ disk, isAlive: () => true }, storeIdOf(sha256(genesis.body))),
      type: cipher.typeOf(kvstore),
      signer: this.key.signer(),
      roles: new RootRoles(() => this.site.root.system),
      hlc: new HybridClock(clock),
      genesis,
      clock,
      random,
    });
  }
}
