/**
 * Raises, lowers and revokes the roles of members, for an admin or for the member itself (weaver.md §7). Service.
 *
 * Raising a role is a grant, and lowering one's own is a step down. Lowering another member's role is a revocation, which needs
 * more: the member may still write while it has not heard of it. So a revocation names a cut, the member's last writes that
 * count with the old role, in the root and in each child store.
 */
import {
  advice,
  equalBytes,
  LatticeError,
  reason,
  type Clock,
  type PubKey,
  type Random,
} from "@lattice/model";
import {
  assertEffect,
  assertOutranks,
  STORE_LEVEL,
  writeCut,
  writeRevocation,
  writeStepDown,
  type Store,
} from "@lattice/kernel";
import { cutTipIds } from "@lattice/kernel/internal";
import { NONCE_BYTES, revocationName, Role } from "@lattice/systemstore";
import type { Rescue } from "../custody/rescue.ts";
import { risksText, type Risk } from "../custody/risk.ts";
import { oneOf } from "../joining/invites.ts";
import type { StoreCatalog } from "../../stores/store-catalog.ts";
import type { MemberReadiness, Upgrades } from "../upgrade/upgrade.ts";
import type { ChildCuts } from "./child-cuts.ts";
import { previewCut, type CutPreview, type PreviewPorts } from "./preview-cut.ts";

export interface RoleRequest {
  readonly member: PubKey;
  /** None removes the member. */
  readonly role: Role;
  /** Also cuts the member's writes from this time on. */
  readonly sinceMs?: number | undefined;
  /** Admits again those that the member has admitted since then. */
  readonly keepsAdmitted?: boolean;
  readonly isDryRun?: boolean;
}

export interface RoleOutcome {
  readonly from: Role;
  readonly to: Role;
  /** Only if an admin takes a role away. */
  readonly cut?: CutPreview;
  /** Whether the level of the store rises, which cannot be undone. */
  readonly raisesFence: boolean;
  /** Members that the fence pauses, or may pause. They keep serving a removed member until they are updated. */
  readonly outdated: readonly MemberReadiness[];
  /** Only from `remove`: what no other member was known to hold. Unless it was a dry run, this node holds it now. */
  readonly atRisk?: readonly Risk[];
}

export interface RoleChangesOptions extends PreviewPorts {
  readonly random: Random;
  readonly clock: Clock;
  readonly catalog: StoreCatalog;
  readonly upgrades: Upgrades;
  readonly childCuts: ChildCuts;
  readonly rescue: Rescue;
}

const NOTHING = new Uint8Array(0);

export class RoleChanges {
  readonly #options: RoleChangesOptions;

  constructor(options: RoleChangesOptions) {
    this.#options = options;
  }

  /** Changes the role in the root of `store`. Resolves when that is on disk. */
  async change(store: Store, request: RoleRequest): Promise<RoleOutcome> {
    const root = this.#options.catalog.openRootOf(store);
    const { member, role, sinceMs } = request;
    const from = root.roster.roleOf(member);
    const change = root.roster.changeTo(member, role);
    const isOwn = equalBytes(member, root.author);
    // A member that has left or stepped down has only promised to stop. A revocation binds it.
    const isRevocation =
      !isOwn &&
      (change === "lower" || role === Role.UNSPECIFIED || (change === "none" && sinceMs !== undefined));
    if (isRevocation) return await this.#revoke(root, request);
    if (sinceMs !== undefined)
      throw new LatticeError("invalid-argument", "a time is possible only if an admin takes a role away");
    if (change === "raise") await this.#grant(root, request);
    else if (change === "lower") await this.#stepDown(root, request);
    return { from, to: role, raisesFence: false, outdated: [] };
  }

  /** Removes a member. Unless `force` is set, first fetches what only that member holds, and throws if it cannot. */
  async remove(
    store: Store,
    {
      force,
      signal,
      ...rest
    }: Omit<RoleRequest, "role"> & { readonly force: boolean; readonly signal: AbortSignal },
  ): Promise<RoleOutcome> {
    const { catalog, membership, rescue } = this.#options;
    const [root, request] = [catalog.openRootOf(store), { ...rest, role: Role.UNSPECIFIED }];
    const { member } = request;
    let outcome = await this.change(root, { ...request, isDryRun: true });
    const isHolder = outcome.from !== Role.UNSPECIFIED;
    if (request.isDryRun === true)
      return { ...outcome, atRisk: isHolder ? await rescue.plan(root, { member, signal }) : [] };
    if (force || !isHolder) return await this.change(root, request);
    const { fetched, risks } = await rescue.run(root, { member, signal }, async () => {
      outcome = await this.change(root, request);
    });
    if (risks.length === 0) return { ...outcome, atRisk: fetched };
    const name = membership.labelOf(root, member);
    throw new LatticeError(
      "failed-precondition",
      reason`only ${name} may hold ${risksText(risks)}, which this node cannot fetch: try again when a holder is online, this disk has room and this node knows the store types, or ${advice("force", "force it")}`,
    );
  }

  /** Gives a former member a role again; by default, the last one that it was granted. */
  readmit(store: Store, member: PubKey, role: Role | undefined): Promise<RoleOutcome> {
    const root = this.#options.catalog.openRootOf(store);
    const { system, roster } = root;
    if (!system.isFormerMember(member))
      throw new LatticeError(
        "failed-precondition",
        reason`${system.memberName(member) || "it"} is a member already: ${advice("change-role", "change its role instead")}`,
      );
    // An admin can let a former owner back in, as an admin.
    const last = roster.lastRoleOf(member);
    const usual = roster.can(root.author, "admin") ? roster.capped(last) : last;
    return this.change(root, { member, role: role ?? usual });
  }

  async #grant(root: Store, { member, role, isDryRun }: RoleRequest): Promise<void> {
    const own = root.roster.roleOf(root.author);
    if (!root.roster.canGrant(root.author, role)) {
      const who = role === Role.OWNER ? "an owner" : "an admin or an owner";
      throw new LatticeError(
        "permission-denied",
        `${oneOf(own)} cannot make anybody ${oneOf(role)}: ask ${who}`,
      );
    }
    if (isDryRun === true) return;
    const after = root.system.revocationsOf(member);
    const admit = { member, role, secretHash: NOTHING, name: "", ...(after && { after }) };
    const submitted = await root.submitSystem({ oneofKind: "admit", admit });
    if (!root.roster.hasRole(member, role)) assertEffect(root, submitted);
  }

  async #stepDown(root: Store, { role, isDryRun }: RoleRequest): Promise<void> {
    if (role === Role.UNSPECIFIED)
      throw new LatticeError(
        "invalid-argument",
        reason`this node cannot revoke itself: ${advice("leave", "leave the store instead")}`,
      );
    assertNotLastOwner(root);
    if (isDryRun !== true)
      await writeStepDown(root, { role, nonce: this.#options.random.bytes(NONCE_BYTES) });
  }

  async #revoke(root: Store, request: RoleRequest): Promise<RoleOutcome> {
    const { catalog, upgrades, childCuts, random, clock } = this.#options;
    const { member, role, sinceMs } = request;
    assertOutranks(root, member);
    if (sinceMs !== undefined && sinceMs > clock.now())
      throw new LatticeError("invalid-argument", "the time of a cut must be in the past");
    const ready = (): Store[] => catalog.below(root).filter((child) => childCuts.canWrite(child));
    const { level, members } = upgrades.plan(root);
    const outcome = {
      from: root.roster.roleOf(member),
      to: role,
      cut: previewCut([root, ...ready()], request, this.#options),
      raisesFence: level.from < STORE_LEVEL,
      outdated: members
        .filter(
          ({ peer }) =>
            upgrades.levelOf(peer) !== "ready" && (role !== Role.UNSPECIFIED || !equalBytes(peer, member)),
        )
        .map(({ peer }) => ({ peer, readiness: upgrades.levelOf(peer) })),
    };
    if (request.isDryRun === true) return outcome;
    await upgrades.raiseFence(root);
    const [nonce, children] = [random.bytes(NONCE_BYTES), ready()];
    const name = revocationName(root.author, nonce);
    const kept = request.keepsAdmitted === true ? outcome.cut.admitted.filter(({ isCut }) => isCut) : [];
    // All are written in one turn, so that no later write of the member gets into a cut.
    await Promise.all([
      ...kept.map(({ key, role: granted }) => this.#confirm(root, key, granted)),
      writeRevocation(root, { member, role, nonce, sinceMs, children: children.map(({ id }) => id) }),
      // An error must reject and not throw, or nothing would wait for the writes before it.
      ...children.map(async (child) =>
        writeCut(child, {
          revocation: name,
          member,
          tips: cutTipIds(child, member, sinceMs),
        }),
      ),
    ]);
    // If the revoked member wrote the fence, the cut may have cancelled it, so it is raised again.
    await upgrades.raiseFence(root);
    return outcome;
  }

  async #confirm(root: Store, member: PubKey, role: Role): Promise<unknown> {
    const admit = { member, role: root.roster.capped(role), secretHash: NOTHING, name: "" };
    return root.submitSystem({ oneofKind: "admit", admit });
  }
}

/** Throws `failed-precondition` if the store would have no owner without this node. */
export function assertNotLastOwner(root: Store): void {
  if (!root.roster.isLastOwner(root.author)) return;
  const { system } = root;
  const remedy =
    system.memberKeys().length === 1
      ? advice("destroy", "destroy the store to end it")
      : advice("name-owner", "make another member an owner first");
  throw new LatticeError("failed-precondition", reason`this node is the only owner: ${remedy}`);
}
