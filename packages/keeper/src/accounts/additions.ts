/** Adds a team, or changes who pays for it. It runs on the team's owner, after the request was judged. Service. */
import type { Offered } from "@lattice/kernel";
import { fromHex, LatticeError, toHex, type PubKey } from "@lattice/model";
import type { CallRequest } from "../fleet/fleet.ts";
import type { Teams, TeamsOptions } from "../teams.ts";
import { assertRoomForTeam } from "./keep-request.ts";
import type { Registry } from "./registry.ts";

type Judged = Pick<CallRequest<"add">, "id" | "grant" | "isGuest"> & { readonly genesis: Offered };

export class Additions {
  readonly #registry: Registry;
  readonly #teams: Teams;
  readonly #options: TeamsOptions;

  constructor(registry: Registry, teams: Teams, options: TeamsOptions) {
    this.#registry = registry;
    this.#teams = teams;
    this.#options = options;
  }

  add({ sender, genesis: { body, signature }, ...rest }: CallRequest<"add">): Promise<boolean> {
    const judged = { ...rest, genesis: { body: fromHex(body)!, signature: fromHex(signature) } };
    return this.#teams.inTurn(judged.id, () => this.#take(judged, fromHex(sender) as PubKey));
  }

  /**
   * A team stays on trial until its log names this keeper. Anybody may know a genesis, so the latest request wins until then.
   * Resolves with whether the sender may decide who pays.
   */
  async #take(judged: Judged, peer: PubKey): Promise<boolean> {
    const { id, genesis, grant, isGuest } = judged;
    this.#registry.customers.assertMayAdd(id, grant, { isGuest });
    const known = this.#registry.get(id) && (await this.#teams.opened(id));
    if (known === undefined || known.isOnTrial) return await this.#takeOnTrial(judged, peer).then(() => true);
    const record = this.#registry.get(id)!;
    if (known.isRootLost) await known.begin(genesis, peer);
    if (known.bars([peer])) return false;
    if (!isGuest && (record.grant.account !== grant.account || record.isGuest === true))
      assertRoomForTeam(this.#registry.accountOf(grant));
    if (!isGuest || record.isGuest === true) known.noteApplicant(peer);
    if (!known.isAdmin(peer)) return false;
    if (isGuest) return true;
    await this.#teams.save({ ...this.#registry.get(id)!, grant, isGuest: undefined, hostlessMs: undefined });
    known.noteLimits();
    return true;
  }

  async #takeOnTrial({ id, genesis, grant, isGuest }: Judged, peer: PubKey): Promise<void> {
    const { clock, disk, log } = this.#options;
    const before = this.#registry.get(id);
    if (before?.grant.account !== grant.account || (before.isGuest === true && !isGuest))
      assertRoomForTeam(this.#registry.accountOf(grant), { isGuest });
    // An empty team in its place would forget who was removed, and then replace the copy in the backup.
    if (disk.isMissing?.(id) === true)
      throw new LatticeError(
        "unavailable",
        "it has lost its copy of this team: ask its operator to restore it",
      );
    if (this.#teams.diskRoomBytes <= 0)
      throw new LatticeError("resource-exhausted", "its disk is full: tell its operator");
    await this.#teams.close(id);
    // A team whose record is unusable still has its data.
    const isNew = !disk.has(id);
    const registrant = toHex(peer);
    const activeMs = clock.now();
    const known = this.#registry.get(id);
    this.#registry.put({
      id,
      grant,
      stores: [id],
      passes: [],
      bytes: 0,
      isOpen: true,
      registrant,
      activeMs,
      ...(isGuest && { isGuest }),
      ...(isNew ? { scrubbedMs: activeMs, isChecked: true } : { isChecked: known?.isChecked }),
    });
    try {
      await (await this.#teams.opened(id)).begin(genesis, peer);
    } catch (error) {
      if (isNew) await this.#teams.drop(id);
      throw error;
    }
    log?.("info", "team added", { team: id, account: grant.account, ...(isGuest && { guest: true }) });
  }
}
