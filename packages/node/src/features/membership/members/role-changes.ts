/**
 * The calls with which a user changes who may do what in a *root* store, which lists the members, and its children
 * (weaver.md §7, people.md §5). Service.
 *
 * Taking a role away *cuts* the writes of its holder that this node has not seen: they lose their effect. So each call
 * first syncs, and fetches what only the leaving devices hold. It also chooses the *actor*, which signs the ops: this
 * node, or the *recovery key* that the user's recovery phrase opens. `RoleWriter` then writes them. A key *outranks*
 * those that it may revoke. Within a person, older keys outrank younger ones, and the recovery key is usually the
 * oldest.
 *
 * A *circle* is a part of a team with keys of its own. It is *stranded* if only those who go can open some of its rows.
 *
 * `Role.UNSPECIFIED` is no role at all. `root.author` is this node's key.
 */
import {
  advice,
  coded,
  equalBytes,
  LatticeError,
  reason,
  reasonOf,
  withOutcome,
  type PubKey,
  type Reason,
} from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { hasCircles, usedCirclesOf } from "@lattice/keyring";
import { Role } from "@lattice/systemstore";
import type { Features } from "../../../feature.ts";
import { Rescue, type Rescued, type RescueOptions } from "../../copies/custody/rescue.ts";
import { risksText } from "../../copies/custody/risk.ts";
import { ownActor, type Actor } from "../people/actor.ts";
import { presentKeys } from "../people/grants.ts";
import { assertNoEviction } from "./preview/cut-warnings.ts";
import { assertNoneStranded, strandedAmong, strandedCircles } from "./preview/stranded-circles.ts";
import { notAMember } from "./leaver.ts";
import { transferOwnership } from "./transfer-ownership.ts";
import { keepWrites, type KeepRequest, type Kept } from "./keep-writes.ts";
import { includesBytes } from "./key-checks.ts";
import { assertNotLastOwner } from "./last-owner.ts";
import { assertKeepsNewerPhrase } from "./newer-phrase.ts";
import { readmit } from "./readmit.ts";
import { deviceAndDescendants, devicesThatStay } from "./rules/revocation-targets.ts";
import { Revoker } from "./revoker.ts";
import { devicesAmong, roleOfPerson, stepDownAs, type RoleOutcome, type RoleRequest } from "./role-steps.ts";
import { givenActor, RoleWriter, type RoleWriterOptions } from "./role-writer.ts";
import { syncBeforeCut } from "./sync-before-cut.ts";

export type RoleChangesOptions = RoleWriterOptions &
  RescueOptions & {
    readonly features: Features;
    readonly departures: { isOutside(root: Store): boolean };
  };

interface RemoveRequest extends Omit<RoleRequest, "role" | "signal"> {
  /** Removes at once, as after a theft, even if data is lost that only the removed devices have. */
  readonly force: boolean;
  /** Makes a dry run fetch and throw like the removal itself. Otherwise a dry run only reports the losses. */
  readonly isRehearsal?: boolean;
  readonly signal: AbortSignal;
}

const SYNC_FIRST = "sync with another member first";
const SYNC_OR_FORCE = reason`${SYNC_FIRST}, or ${advice("force", "force it")}`;

export class RoleChanges {
  readonly #options: RoleChangesOptions;
  readonly #revoker: Revoker;
  readonly #writer: RoleWriter;
  readonly #rescue: Rescue;

  constructor(options: RoleChangesOptions) {
    this.#options = options;
    this.#revoker = new Revoker(options);
    this.#writer = new RoleWriter(options, this.#revoker);
    this.#rescue = new Rescue(options);
  }

  /** Changes the role in the root of `store`. Resolves when that is on disk. */
  async change(store: Store, request: RoleRequest): Promise<RoleOutcome> {
    const root = this.#options.catalog.openRootOf(store);
    const actor = this.#actorOf(root, request.phrase);
    const { member, role, sinceMs } = request;
    // A removal cuts writes even if the person has no role left. `Role.READER` is the minimum, so that such a removal
    // gets a sync too.
    const takesRole = role < Math.max(Role.READER, roleOfPerson(root, member)) || sinceMs !== undefined;
    // If this node is its person's only key, it *steps down*: it lowers its own role, which cuts nothing.
    const mayCut = takesRole && root.system.keysOf(member).some((key) => !equalBytes(key, root.author));
    const isSynced = !mayCut || (await this.#sync(root, request));
    const cutsWithoutSync = mayCut && !isSynced && request.force !== true && request.isDryRun !== true;
    if (cutsWithoutSync && this.#isRestored(root, [])) throw restoredCopy(SYNC_FIRST);
    return await this.#writer.write(root, { ...request, actor, isSynced });
  }

  /**
   * Removes a person or a device. A removed device gets no more sessions, so this first fetches the child stores and
   * files that only it holds, and throws if it cannot. It also throws if only it can open some rows of a circle.
   * `force` skips both. The devices that a removed one has added stay, unless `sinceMs` gives the time of a theft.
   */
  async remove(store: Store, { force, signal, isRehearsal, ...rest }: RemoveRequest): Promise<RoleOutcome> {
    const { catalog, features, account } = this.#options;
    const root = catalog.openRootOf(store);
    const actor = this.#actorOf(root, rest.phrase);
    const isSynced = await this.#sync(root, this.#withStayingDevices(root, { ...rest, force, signal }));
    const request = { ...rest, signal, role: Role.UNSPECIFIED, actor, force, isSynced };
    // Each sync and each fetch may bring further devices, so those that stay are found just before a write.
    const write = (more: { readonly isDryRun?: true } = {}): Promise<RoleOutcome> =>
      this.#writer.write(root, this.#withStayingDevices(root, { ...request, ...more }));
    // The phrase may open encryption keys that this node lacks. The removal would cut the writes that it cannot
    // decrypt.
    if (rest.phrase !== undefined)
      await features.emit("onPhraseUsed", root, account.seniorPhrase(root, rest.phrase));

    // A dry run refuses an impossible removal before anything is fetched, and names the devices that go.
    let outcome = await write({ isDryRun: true });
    const members = outcome.devices;
    const stranded = force ? [] : strandedAmong(outcome.warnings ?? []);
    if (request.isDryRun === true) {
      const atRisk = members.length > 0 ? await this.#rescue.plan(root, { members, signal }) : [];
      // The *rescue* fetches what only the devices that go hold, and waits for them. So a rehearsal goes on to it only
      // if the real removal could be refused.
      const mayRefuse = atRisk.length > 0 || stranded.length > 0 || this.#isRestored(root, members);
      if (isRehearsal !== true || !mayRefuse) return { ...outcome, atRisk };
    } else {
      // This throws if a newer recovery phrase would go with the device, because that could lock the user out.
      assertKeepsNewerPhrase(outcome.warnings ?? []);
    }
    const remove = async (): Promise<RoleOutcome> => {
      assertNoneStranded(stranded);
      return await write();
    };
    // Only devices hold data, so there is nothing to fetch if none goes.
    if (force || members.length === 0) return await remove();

    const atRisk = await this.#afterRescue(root, { members, signal, stranded }, async () => {
      outcome = await remove();
    });
    return { ...outcome, atRisk };
  }

  /** Lets writes count again that a revocation has cut only because the revoker had not seen them. */
  async keep(store: Store, request: KeepRequest, signal: AbortSignal): Promise<Kept> {
    const root = this.#options.catalog.openRootOf(store);
    // The writes may have reached only the team's server so far, as when this node has just started.
    await syncBeforeCut(root, { signal }, this.#options);
    return await keepWrites(root, request, this.#options);
  }

  /** Gives a former member a role again, by default its last one. */
  async readmit(store: Store, member: PubKey, role: Role | undefined): Promise<RoleOutcome> {
    return await readmit(this.#options.catalog.openRootOf(store), member, { ...this.#options, role });
  }

  /** Makes another person the only owner. */
  async handOver(
    store: Store,
    request: Pick<RoleRequest, "member" | "phrase" | "isDryRun" | "signal">,
  ): Promise<RoleOutcome> {
    const root = this.#options.catalog.openRootOf(store);
    const isSynced = await this.#sync(root, request);
    const actor = this.#actorOf(root, request.phrase);
    const cutsWithoutSync = !isSynced && request.isDryRun !== true;
    if (cutsWithoutSync && this.#isRestored(root, [])) throw restoredCopy(SYNC_FIRST);
    return await transferOwnership(
      root,
      { ...request, isSynced, actor },
      { ...this.#options, revoker: this.#revoker },
    );
  }

  /**
   * Throws if this device would strand a circle by leaving. The last owner is skipped, because `Departures` refuses it
   * with a reason that matters more.
   */
  async assertMayLeave(root: Store, signal: AbortSignal): Promise<void> {
    if (!hasCircles(root) || root.roster.isLastOwner(root.author)) return;
    // A repeated call only hurries the departure that is under way.
    const isLeaving = this.#options.catalog.entryOf(root)?.row.leaving !== undefined;
    if (!isLeaving) await this.assertCirclesOutlastDevice(root, signal);
  }

  /** Throws if this device is the last that can open some rows of a circle, although it has passed its keys on. */
  async assertCirclesOutlastDevice(root: Store, signal: AbortSignal): Promise<void> {
    await this.#sync(root, { member: root.author, signal });
    assertNoneStranded(await this.#strandedWithout(root, [root.author]));
  }

  /**
   * Passes this device's encryption keys of circles on, so that they can outlast it. Then it returns a warning for each
   * circle that would still be stranded if `keys`, which are devices and recovery keys of its person, went.
   */
  async #strandedWithout(root: Store, keys: readonly PubKey[]): Promise<Reason[]> {
    const { copyGuard, departures, receipts } = this.#options;
    if (!hasCircles(root) || departures.isOutside(root)) return [];
    await copyGuard.passCircleKeysOn(root);
    return strandedCircles(root, { keys, isDryRun: true, receipts });
  }

  /**
   * Takes the first step when a whole person leaves: it removes all its keys except this node, which then leaves like
   * any device. With `isPartial`, the keys that the actor does not outrank stay, and are not an error. A dry run
   * still fetches what only those devices hold. Resolves with whether there are keys to remove.
   */
  async removeOwnKeys(
    store: Store,
    request: Pick<RoleRequest, "phrase" | "isDryRun"> & {
      force: boolean;
      signal: AbortSignal;
      isPartial?: boolean;
    },
  ): Promise<boolean> {
    const root = this.#options.catalog.openRootOf(store);
    const { system, roster, author } = root;
    if (presentKeys(system, author).every((key) => equalBytes(key, author))) {
      if (!request.force) await this.assertMayLeave(root, request.signal);
      return false;
    }

    const actor = this.#actorOf(root, request.phrase);
    const isSynced = await this.#sync(root, { ...request, member: author });
    // The sync may have shown that this node is out. Its ops would then count only in its own copy.
    if (this.#options.departures.isOutside(root)) throw notAMember();
    assertNotLastOwner(root, { isPerson: true });
    // Only the phrase may have some keys of a circle, and a person who has left passes none on.
    if (request.phrase !== undefined && hasCircles(root))
      await this.#options.features.emit("onPhraseUsed", root, request.phrase);

    // This node leaves afterwards, and a recovery key that acts steps down below.
    const isSkipped = (key: PubKey): boolean =>
      includesBytes([author, actor.key], key) ||
      (request.isPartial === true && !roster.mayRevoke(actor.key, key));
    const targets = presentKeys(system, author).filter((key) => !isSkipped(key));
    const isByRecoveryKey = !equalBytes(actor.key, author);
    const stranded = request.force ? [] : await this.#strandedWithout(root, [author, actor.key, ...targets]);
    if (targets.length === 0 && !isByRecoveryKey) {
      assertNoneStranded(stranded);
      return false;
    }

    const revocation = { ...request, actor, targets, role: Role.UNSPECIFIED, isSynced };
    const remove = async (): Promise<void> => {
      assertNoneStranded(stranded);
      if (request.isDryRun === true) return;
      if (targets.length > 0) await this.#revoker.revoke(root, revocation);
      // A recovery key cannot revoke itself, so it steps down, once it no longer needs its rank.
      if (isByRecoveryKey)
        await stepDownAs(root, actor, { role: Role.UNSPECIFIED, random: this.#options.random });
    };

    // A dry run refuses an impossible removal before anything is fetched.
    if (targets.length > 0) {
      const preview = await this.#revoker.revoke(root, { ...revocation, isDryRun: true });
      if (!request.force) assertNoEviction([preview]);
    }
    const members = devicesAmong(root, targets);
    if (request.force || members.length === 0) await remove();
    else await this.#afterRescue(root, { members, signal: request.signal, stranded }, remove);
    return true;
  }

  /**
   * Fetches what only these devices hold, and returns it. It calls `remove` only if nothing is left at risk, so a user
   * who then forces the loss of a circle loses no file.
   */
  async #afterRescue(
    root: Store,
    { members, signal, stranded }: { members: readonly PubKey[]; signal: AbortSignal; stranded: Reason[] },
    remove: () => Promise<void>,
  ): Promise<Rescued["fetched"]> {
    if (this.#isRestored(root, members)) throw restoredCopy(SYNC_OR_FORCE);
    const { fetched, risks } = await this.#rescue.run(root, { members, signal }, remove);
    if (risks.length === 0) return fetched;

    const names = members.map((member) => this.#options.membership.labelOf(root, member)).join(" and ");
    // `force` would also accept the stranded circles, so the refusal names them too.
    const also = stranded.reduce<Reason>((text, each) => reason`${text}; also, ${each}`, "");
    const text = reason`only ${names} may hold ${risksText(risks)}, which this node cannot fetch: ${advice("retry", "try again")} when a holder is online, this disk has room and this node knows the store types, or ${advice("force", "force it")}${also}`;
    throw new LatticeError("failed-precondition", coded("only-there", { member: names }, text));
  }

  /**
   * Whether this copy comes from a backup and may lack later writes, which a cut would take. A sync is the remedy, so
   * this is false if the store has no other peers than the `leaving` ones.
   */
  #isRestored(root: Store, leaving: readonly PubKey[]): boolean {
    const mayBeOutdated = root.gate.find("restored") !== undefined;
    return mayBeOutdated && this.#options.membership.peersOf(root).length > leaving.length;
  }

  /** For the removal of one device, adds the devices that it has added and that stay to those that the user keeps. */
  #withStayingDevices<Request extends Omit<RoleRequest, "role">>(root: Store, request: Request): Request {
    if (request.device === undefined) return request;
    const staying = devicesThatStay(root.system, request, this.#options.account.newerPhrases(root));
    return { ...request, device: { keep: [...request.device.keep, ...staying] } };
  }

  /** A phrase that is younger than this device ranks below it. The device then signs, as it may revoke more keys. */
  #actorOf(root: Store, phrase: string | undefined): Actor {
    const given = givenActor(root, phrase, this.#options);
    return root.roster.mayRevoke(root.author, given.key) ? ownActor(root) : given;
  }

  /** Resolves with whether the sync has succeeded. With `force`, the targets may be stolen, so they are not asked. */
  async #sync(root: Store, { member, device, force, signal }: Omit<RoleRequest, "role">): Promise<boolean> {
    const targets = device
      ? deviceAndDescendants(root.system, member, [root.author, ...device.keep])
      : presentKeys(root.system, member);
    const isSynced = await syncBeforeCut(
      root,
      { distrusted: force === true ? targets : undefined, signal },
      this.#options,
    );
    // Only a warning needs the circles, so a thief's removal goes ahead if their code cannot be loaded.
    await Promise.allSettled([usedCirclesOf(root)]);
    return isSynced;
  }
}

function restoredCopy(remedy: Reason): LatticeError {
  const text = reason`this copy comes from a backup, so this change would cut all writes since then: ${remedy}`;
  return new LatticeError("failed-precondition", text);
}

/** The error for a node that fails to leave after `removeOwnKeys`, as when the other owner has left meanwhile. */
export function stayedWithoutOwnKeys(cause: unknown): LatticeError {
  const text = reason`your other keys are out, such as a recovery phrase, but this device is not: ${reasonOf(cause)}`;
  return withOutcome(cause, "written", text);
}
