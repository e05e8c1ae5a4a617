/** Answers the requests to add a team. It judges each, and calls the owners of the team and of its host. Service. */
import { LatticeError, toHex, type PubKey } from "@lattice/model";
import type { Channel } from "@lattice/net";
import { accept, hangUp, readFirst, refuse } from "@lattice/node/internal/keeper";
import { keepers } from "@lattice/proto";
import type { Fleet } from "../fleet/fleet.ts";
import { LOGGED_REFUSALS_MAX } from "../limits.ts";
import type { TeamsOptions } from "../teams.ts";
import type { Limits } from "./customers.ts";
import type { Grant } from "./grant.ts";
import { judgeRequest } from "./keep-request.ts";

export interface ReceptionOptions extends Pick<TeamsOptions, "clock" | "transport" | "log"> {
  /** It signs the tokens. */
  readonly tokenKey: PubKey;
  /** These identities need no token. Each is an account with these limits. */
  readonly allowList?: (Limits & { readonly keys: readonly PubKey[] }) | undefined;
}

export class Reception {
  readonly #fleet: Fleet;
  readonly #options: ReceptionOptions;
  #logged = { minute: 0, count: 0 };

  /** The grants of the allow list, by account. */
  readonly allowed: Map<string, Grant> = new Map();
  refusalCount = 0;

  constructor(fleet: Fleet, options: ReceptionOptions) {
    const { allowList, clock } = options;
    this.#fleet = fleet;
    this.#options = options;
    for (const account of allowList?.keys.map(toHex) ?? []) {
      const { quotaBytes, teamCountMax } = allowList!;
      this.allowed.set(account, {
        account,
        quotaBytes,
        teamCountMax,
        issuedMs: Math.floor(clock.now()),
        expiresMs: 0,
      });
    }
  }

  /** Never rejects. */
  async answer(channel: Channel): Promise<void> {
    const { clock, transport, tokenKey, log } = this.#options;
    const peer = toHex(channel.peer);
    let account: string | undefined;
    try {
      const { first: request } = await readFirst(channel, keepers.KeepRequest, clock);
      const host = request.host === undefined || request.grant.length > 0 ? undefined : toHex(request.host);
      const isGuest = host !== undefined;
      const allowed = isGuest ? await this.#grantOfHost(host, peer) : this.allowed.get(peer);
      const { id, grant } = judgeRequest(request, {
        identity: transport.self,
        tokenKey,
        nowMs: clock.now(),
        allowed,
      });
      ({ account } = grant);
      const genesis = { body: toHex(request.genesisBody), signature: toHex(request.genesisSignature) };
      const isOwn = await this.#fleet.call("add", { id, sender: peer, genesis, grant, isGuest });
      if (isOwn && isGuest) await this.#fleet.call("seat", { id: host, peer, guest: id });
      await accept(channel, transport.addresses().join(" "));
      await hangUp(channel, clock);
    } catch (error) {
      this.refusalCount += 1;
      if (this.#mayLogRefusal())
        log?.("info", "a request to add a team is refused", {
          peer,
          ...(account && { account }),
          text: LatticeError.from(error).message,
        });
      await refuse(channel, forPeer(error), clock);
    }
  }

  /** Throws unless the sender is a member, and tells a stranger nothing. */
  async #grantOfHost(id: string, peer: string): Promise<Grant> {
    const grant = await this.#fleet.call("hosts", { id, peer });
    if (grant !== undefined) return grant;
    throw new LatticeError(
      "permission-denied",
      "it holds no such team with this device: let the team sync first",
    );
  }

  /** Strangers must not fill the log. */
  #mayLogRefusal(): boolean {
    const minute = Math.floor(this.#options.clock.now() / 60_000);
    this.#logged = { minute, count: this.#logged.minute === minute ? this.#logged.count + 1 : 1 };
    return this.#logged.count <= LOGGED_REFUSALS_MAX;
  }
}

/** Other errors may name the keeper's files or servers. */
function forPeer(cause: unknown): LatticeError {
  const error = LatticeError.from(cause);
  const codes = ["permission-denied", "resource-exhausted", "invalid-argument", "unavailable"];
  const isTheirs =
    codes.includes(error.code) && (error.details["file"] ?? error.details["engine"]) === undefined;
  return isTheirs
    ? error
    : new LatticeError("unavailable", "it cannot take the store now: tell its operator");
}
