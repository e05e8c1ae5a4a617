/** The keeper's real judge of tokens and its real quota. They decide which writes the keeper has. */
import { createGenesis, type Offered, type Store } from "@lattice/kernel";
import { makeToken, type Grant } from "@lattice/keeper";
import { judgeRequest, Quota, Registry, ROOT_ALLOWANCE_BYTES } from "@lattice/keeper/internal";
import { HybridClock, LatticeError, type Intention, type PubKey } from "@lattice/model";
import { decodeKeeperToken } from "@lattice/node/internal/keeper";
import type { keepers } from "@lattice/proto";
import type { StoreType } from "@lattice/store";
import type { SessionPort } from "@lattice/sync";
import type { Cast, Turn } from "../people/cast.ts";
import type { Write } from "../people/chronicle.ts";
import type { Prng } from "../prng.ts";
import { signerOf } from "../prune/crew.ts";
import { Violation } from "../violation.ts";

const TEAM = "team";
const FLAWS = ["forged", "expired", "for another keeper", "enlarged"] as const;
const SMALL_BYTES = 1;
const LARGE_BYTES = 2 ** 40;

type Token = Pick<keepers.KeepRequest, "grant" | "signature">;

export class Landlord {
  readonly #cast: Cast;
  readonly #genesis: Offered;
  readonly #registry = new Registry();
  readonly #quota: Quota;
  /** The valid ones that it has been shown, oldest first. */
  readonly #tokens: Token[] = [];
  #isFull = false;
  /** The writes to the vault that it has taken. */
  readonly held = new Set<Write>();

  /** `type` must be encrypted. */
  constructor({ cast, random }: Turn, type: StoreType) {
    const { clock } = cast;
    this.#cast = cast;
    this.#genesis = createGenesis({ type, signer: signerOf("founder"), hlc: new HybridClock(clock), random });
    this.#quota = new Quota(TEAM, { registry: this.#registry, clock });
    const grant = this.#grant(LARGE_BYTES);
    this.#registry.put({ id: TEAM, grant, stores: [], passes: [], bytes: 0, isOpen: true, activeMs: 0 });
    this.#quota.setFileBytes(cast.sites[0]!.root.id, SMALL_BYTES);
  }

  /** The operator gives the team a quota that is full already, or a very large one. */
  changeQuota({ isFull }: { isFull: boolean }): void {
    this.#tokens.push(sign(this.#grant(isFull ? SMALL_BYTES : LARGE_BYTES)));
    if (!this.#show(this.#tokens.at(-1)!)) throw new Violation("token", "the keeper refuses a valid token");
    this.#isFull = isFull;
  }

  /** Each promises the opposite of the present quota. An earlier valid one is taken, and must change nothing. */
  showBadToken(random: Prng): void {
    const grant = this.#grant(this.#isFull ? LARGE_BYTES : SMALL_BYTES);
    const flaw = random.pick(FLAWS);
    const token = {
      forged: () => sign(grant, { signer: "thief" }),
      expired: () => sign({ ...grant, expiresMs: this.#cast.clock.now() }),
      "for another keeper": () => sign(grant, { keeper: "another keeper" }),
      enlarged: () => ({ ...sign({ ...grant, teamCountMax: 0 }), grant: sign(grant).grant }),
    }[flaw]();
    this.#cast.trace.count(`attack: a token that is ${flaw}`);
    if (this.#show(token)) throw new Violation("token", `the keeper takes a token that is ${flaw}`);
    if (this.#tokens.length > 0) this.#show(random.pick(this.#tokens));
  }

  /** A write that is refused stays with its author, until `offer` is called again. */
  offer(write: Write): void {
    const { author } = write.intention;
    const isTaken = this.#takes(this.#cast.sites[0]!.child, author, write.intention);
    if (isTaken === this.#isFull)
      throw new Violation("quota", `the keeper ${isTaken ? "takes" : "refuses"} a write to the vault`);
    if (isTaken) this.held.add(write);
    else this.#cast.trace.count("writes that a full quota refuses");
  }

  /** Whatever attackers have sent, an honest device must be able to remove them. */
  offerToRoot({ intention }: Write): void {
    if (!this.#takes(this.#cast.sites[0]!.root, intention.author, intention))
      throw new Violation("quota", "the keeper refuses an honest write to the root");
    if (this.#isFull) this.#cast.trace.count("honest writes to the root beside a full quota");
  }

  /** A hostile device sends large writes to the root. */
  flood(peer: PubKey): void {
    const large = { body: { length: ROOT_ALLOWANCE_BYTES } } as Intention;
    const send = (): boolean => this.#takes(this.#cast.sites[0]!.root, peer, large);
    if (send() && send() && this.#isFull) throw new Violation("quota", "a flood gets past a full quota");
  }

  #takes(store: Store, peer: PubKey, intention: Intention): boolean {
    const [gate] = this.#quota.extend({ store, peer } as SessionPort);
    if (gate!.screen!({ bodies: [], signatures: [] }) !== true) return false;
    gate!.onTaken!([intention]);
    return true;
  }

  #show({ grant, signature }: Token): boolean {
    const [genesisBody, genesisSignature] = [this.#genesis.body, this.#genesis.signature!];
    const [identity, tokenKey] = [signerOf("keeper").publicKey, signerOf("operator").publicKey];
    try {
      const judge = { identity, tokenKey, nowMs: this.#cast.clock.now(), allowed: undefined };
      const judged = judgeRequest({ genesisBody, genesisSignature, grant, signature }, judge);
      this.#registry.put({ ...this.#registry.get(TEAM)!, grant: judged.grant });
      return true;
    } catch (error) {
      if (LatticeError.from(error).code === "permission-denied") return false;
      throw error;
    }
  }

  /** It is later than all that the keeper has taken. */
  #grant(quotaBytes: number): Grant {
    const issuedMs = this.#registry.size + this.#tokens.length;
    return { account: TEAM, quotaBytes, teamCountMax: 1, issuedMs, expiresMs: Number.MAX_SAFE_INTEGER };
  }
}

function sign(grant: Grant, { signer = "operator", keeper = "keeper" } = {}): Token {
  const address = { identity: signerOf(keeper).publicKey, addresses: [] };
  return decodeKeeperToken(makeToken(address, { grant, tokenKey: signerOf(signer) }))!;
}
