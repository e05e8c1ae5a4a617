/** Rule 23: the keeper's real judge of tokens and its real quota. They decide which writes the keeper has. */
import { createGenesis, type Store } from "@lattice/kernel";
import { makeToken, type Grant } from "@lattice/keeper";
import { judgeRequest, Quota, Registry, ROOT_ALLOWANCE_BYTES } from "@lattice/keeper/internal";
import { RootCipher } from "@lattice/keyring";
import { kvstore } from "@lattice/kvstore";
import {
  hlcFromMs,
  LatticeError,
  ZERO_STORE_ID,
  type Clock,
  type Intention,
  type PubKey,
} from "@lattice/model";
import { decodeKeeperToken } from "@lattice/node/internal/keeper";
import type { keepers } from "@lattice/proto";
import type { SessionPort } from "@lattice/sync";
import { Prng } from "../prng.ts";
import { Violation } from "../violation.ts";
import type { Write } from "./chronicle.ts";
import { newKey, signerOf } from "./key.ts";
import { recipientFor } from "./keyrings.ts";

interface Team {
  readonly clock: Clock;
  readonly sites: readonly { readonly root: Store; readonly child: Store }[];
  count(what: string): void;
}

const TEAM = "team";
const FLAWS = ["forged", "expired", "for another keeper", "enlarged"] as const;
const SMALL_BYTES = 1;
const LARGE_BYTES = 2 ** 40;

const random = new Prng(0n);
/** A keeper takes only encrypted roots. */
const GENESIS = createGenesis({
  type: new RootCipher({ self: recipientFor(newKey("founder")), random, write: async () => {} }).typeOf(
    kvstore,
  ),
  signer: signerOf("founder"),
  hlc: { tick: () => hlcFromMs(1) },
  random,
});

type Token = Pick<keepers.KeepRequest, "grant" | "signature">;

export class Landlord {
  readonly #team: Team;
  readonly #registry = new Registry();
  readonly #quota: Quota;
  /** The valid ones that it has been shown, oldest first. */
  readonly #tokens: Token[] = [];
  #isFull = false;
  /** The writes to the child that it has taken. */
  readonly held = new Set<Write>();

  constructor(team: Team) {
    this.#team = team;
    this.#quota = new Quota(TEAM, { registry: this.#registry, clock: team.clock });
    const grant = this.#grant(LARGE_BYTES);
    this.#registry.put({ id: TEAM, grant, stores: [], passes: [], bytes: 0, isOpen: true, activeMs: 0 });
    this.#quota.setFileBytes(ZERO_STORE_ID, SMALL_BYTES);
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
      expired: () => sign({ ...grant, expiresMs: this.#team.clock.now() }),
      "for another keeper": () => sign(grant, { keeper: "another keeper" }),
      enlarged: () => ({ ...sign({ ...grant, teamCountMax: 0 }), grant: sign(grant).grant }),
    }[flaw]();
    this.#team.count(`attack: a token that is ${flaw}`);
    if (this.#show(token)) throw new Violation("token", `the keeper takes a token that is ${flaw}`);
    if (this.#tokens.length > 0) this.#show(random.pick(this.#tokens));
  }

  /** A write that is refused stays with its author, until `offer` is called again. */
  offer(write: Write): void {
    if (this.held.has(write)) return;
    const { author } = write.intention;
    const isTaken = this.#takes(this.#team.sites[0]!.child, author, write.intention);
    if (isTaken === this.#isFull)
      throw new Violation("quota", `the keeper ${isTaken ? "takes" : "refuses"} a write to the child`);
    if (isTaken) this.held.add(write);
    else this.#team.count("writes that a full quota refuses");
  }

  /** Whatever attackers have sent, an honest device must be able to remove them. */
  offerToRoot({ intention }: Write): void {
    if (!this.#takes(this.#team.sites[0]!.root, intention.author, intention, { hasRemoval: true }))
      throw new Violation("quota", "the keeper refuses an honest write to the root");
    if (this.#isFull) this.#team.count("honest writes to the root beside a full quota");
  }

  /** A hostile device sends large writes to the root. */
  flood(peer: PubKey): void {
    const large = { body: { length: ROOT_ALLOWANCE_BYTES } } as Intention;
    const send = (): boolean => this.#takes(this.#team.sites[0]!.root, peer, large);
    if (send() && send() && this.#isFull) throw new Violation("quota", "a flood gets past a full quota");
  }

  #takes(store: Store, peer: PubKey, intention: Intention, { hasRemoval = false } = {}): boolean {
    const [gate, frames] = this.#quota.extend({ store, peer } as SessionPort);
    frames!.receive.quota!({ usedBytes: 0, quotaBytes: 0, isRefusing: false, hasRemoval });
    if (gate!.screen!({ bodies: [], signatures: [] }) !== true) return false;
    gate!.onTaken!([intention]);
    return true;
  }

  #show({ grant, signature }: Token): boolean {
    const genesisBody = GENESIS.body;
    const genesisSignature = GENESIS.signature!;
    const identity = signerOf("keeper").publicKey;
    const tokenKey = signerOf("operator").publicKey;
    try {
      const judge = { identity, tokenKey, nowMs: this.#team.clock.now(), allowed: undefined };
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
