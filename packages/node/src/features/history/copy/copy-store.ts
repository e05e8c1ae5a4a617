/**
 * Copies the present state of a store and of those below it into a new store, as new writes of this node. Service.
 *
 * This replaces a store whose history or timestamps are unwanted. Neither can be corrected in place, because other members
 * already have them.
 */
import { advice, counted, LatticeError, reason, toHex, type Reason } from "@lattice/model";
import type { TeamCopy } from "@lattice/store";
import type { Files } from "@lattice/files";
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import { assertCopyable, jsonContentOf, rejectedCountIn } from "@lattice/kernel/internal/copy-checks";
import { copyHistory, copyState, StateChanged, type Rewrite } from "@lattice/kernel/internal/copy-content";
import { childrenOf, type ChildStore } from "../../../stores/children/child-stores.ts";
import { isNamedAsData } from "../../../stores/children/data-child-name.ts";
import type { Lifecycle } from "../../membership/lifecycle/lifecycle.ts";
import type { Entry, StoreCatalog } from "../../../stores/store-catalog.ts";
import type { NameClashes } from "../../../stores/name-clashes.ts";
import type { Features } from "../../../feature.ts";
import type { Repairs } from "../../../stores/repairs.ts";
import {
  checkWindow,
  type CreateStore,
  type StoreFactory,
} from "../../membership/lifecycle/store-factory.ts";
import { checkStoreName } from "../../../stores/store-name.ts";
import type { FillTeam } from "../../secrecy/keepers/team-founder.ts";
import { copyFiles, fetchFiles, recodeFiles } from "./copy-files.ts";
import { hasMovedInto, hasUnmovedData } from "./move-notes.ts";
import { CopyReport } from "./copy-report.ts";

export interface CopyRequest {
  readonly name: string;
  /** The store that gets the copy as a child. Default: the copy is a new root store. */
  readonly parent?: Store | undefined;
  /** The window of a copy with a parent. Default: that of the original. The copies of its children keep theirs. */
  readonly windowMs?: number | undefined;
  /** For a copy that is a root store. A copy of an encrypted store is encrypted anyway. */
  readonly isEncrypted?: boolean | undefined;
  /** Whether to copy even if stores, writes or files are missing. The warnings then name them. Default: false. */
  readonly acceptIncomplete?: boolean | undefined;
  /** Set if a sync before the copy has failed. The copy then counts as incomplete. */
  readonly mayBeStale?: boolean;
  /** For the `recreate` of tables. */
  readonly relations?: string | undefined;
  /** Creates the root of a copy that is a team. */
  readonly found?: (fill: FillTeam) => Promise<Entry>;
  readonly signal?: AbortSignal | undefined;
}

export interface Copy extends Entry {
  /** How it differs from the present state of the original, one line each. */
  readonly warnings: readonly Reason[];
}

export interface CopyPorts {
  readonly catalog: StoreCatalog;
  readonly lifecycle: Lifecycle;
  readonly files: Files | undefined;
  readonly factory: StoreFactory;
  readonly nameClashes: NameClashes;
  readonly repairs: Repairs;
  readonly features: Features;
}

interface Original {
  readonly store: Store;
  readonly name: string;
  readonly path: string;
  readonly windowMs: number | undefined;
  readonly children: readonly Original[];
}

export async function copyStore(from: Store, request: CopyRequest, ports: CopyPorts): Promise<Copy> {
  checkStoreName(request.name);
  checkWindow(request);
  const { catalog, repairs } = ports;
  const copy = async (readsAtOnce: boolean): Promise<Copy> => {
    await repairs.whenAllSwitched();
    // A switch to a checkpoint opens a store again as a new `Store`.
    const present = (store: Store): Store => catalog.entryOf(store)?.store ?? store;
    const original = present(from);
    const parent = request.parent && present(request.parent);
    return await new Copier({ ...ports, ...request, parent, readsAtOnce }).copy(original);
  };
  try {
    return await copy(false);
  } catch (error) {
    if (!(error instanceof StateChanged)) throw error;
    // A busy store may never be still for long enough, so the second attempt spends memory instead.
    return await copy(true);
  }
}

type CopierOptions = CopyRequest & CopyPorts & { readonly readsAtOnce: boolean };

/** One attempt to copy. It surveys the original, fetches its files, and then fills a draft that appears only when it is complete. */
class Copier {
  readonly #options: CopierOptions;
  readonly #signal: AbortSignal;
  readonly #report = new CopyReport();
  readonly #absentPaths: string[] = [];
  /** Only for a copy that is a team. */
  #team: TeamCopy | undefined;

  constructor(options: CopierOptions) {
    this.#options = options;
    this.#signal = options.signal ?? new AbortController().signal;
  }

  async copy(from: Store): Promise<Copy> {
    const { catalog, factory, nameClashes, name, parent, found, acceptIncomplete = false } = this.#options;
    const entry = catalog.entryOf(from);
    if (entry === undefined) throw new LatticeError("not-found", "the store was deleted");
    this.#team = found && { nameByPerson: namesOfPeople(from), lack: (gap) => this.#report.lack(gap) };
    const top = { ...this.#survey(entry, from), name, windowMs: this.#windowOfTop(from) };
    this.#report.lackChildren(this.#absentPaths.sort());
    if (this.#options.mayBeStale === true)
      this.#report.lack({
        what: "any writes that have not reached this device",
        remedy: reason`${advice("retry", "try again")} when a keeper or a member is online`,
      });
    if (!acceptIncomplete) {
      await this.#fetchFiles(top);
      this.#report.assertComplete();
    }
    const fill: FillTeam = async (to, create) => {
      await this.#fill(top, to, create);
      // Damage shows only when the content is read.
      if (!acceptIncomplete) this.#report.assertComplete();
      this.#signal.throwIfAborted();
    };
    const copy = await (found?.(fill) ??
      factory.draft(async (create) => {
        const created = await this.#create(top, parent, create);
        await fill(created.store!, create);
        return created;
      }));
    const clashes = [...nameClashes.of(copy), ...nameClashes.amongSiblings(copy)];
    return { ...copy, warnings: [...this.#report.warnings, ...clashes] };
  }

  #windowOfTop({ history }: Store): number | undefined {
    const { parent, windowMs = history.windowMs } = this.#options;
    if (parent !== undefined) return windowMs;
    if (windowMs !== undefined) this.#report.note("the copy is a root store, so it has no window");
    return undefined;
  }

  /** The children of a store that gets its own copy stay where they are. Otherwise the store would have each of them twice. */
  #childrenToCopy(entry: Entry): ChildStore[] {
    const { catalog, parent } = this.#options;
    const children = childrenOf(entry, catalog).filter(({ status }) => status !== "destroyed");
    const holdsCopy = parent !== undefined && catalog.subtree(entry).some(({ store }) => store === parent);
    if (!holdsCopy || children.length === 0) return children;
    this.#report.note(
      `the child stores of "${catalog.pathOf(entry)}" are not copied, because the copy is below it too`,
    );
    return [];
  }

  #survey(entry: Entry, store: Store): Original {
    const { catalog } = this.#options;
    const path = this.#pathOf(entry);
    assertCopyable(store);
    this.#surveyWrites(entry, store);
    this.#report.lackData(path, notRecreatedIn(store));
    const children: Original[] = [];
    for (const { entry: child, path: below, status } of this.#childrenToCopy(entry)) {
      if (child === undefined) this.#absentPaths.push(below);
      else if (child.store === undefined)
        this.#report.lack({
          what: reason`the child store "${below}", which is not open (${child.problem})`,
          remedy: reason`see ${advice("list-stores", "the list of stores")}`,
        });
      else if (this.#isCut(child))
        this.#report.note(`"${below}" is not copied, because a revoked member has created it`);
      else {
        if (status === "archived") this.#report.note(`"${below}" is archived, but its copy is not`);
        children.push(this.#survey(child, child.store));
      }
    }
    return { store, name: catalog.nameOf(entry), path, windowMs: store.history.windowMs, children };
  }

  /** Users know the data of a team by the name of the team. */
  #pathOf(entry: Entry): string {
    const { catalog } = this.#options;
    return catalog.pathOf(isNamedAsData(catalog, entry) ? catalog.parentOf(entry.row)! : entry);
  }

  #isCut(child: Entry): boolean {
    const closure = this.#options.lifecycle.closureOf(child);
    return closure?.kind === "cut" && closure.origin.row === child.row;
  }

  #surveyWrites(entry: Entry, { type, history, gate }: Store): void {
    const path = this.#pathOf(entry);
    if (gate.find("locked"))
      this.#report.lack({
        what: `the writes in "${path}" whose key this node lacks`,
        remedy: advice("sync", "sync the store"),
      });
    if (entry.row.isRecovering || entry.row.isReturning === true)
      this.#report.lack({
        what: `the writes in "${path}" that this node has lost and not got back yet`,
        remedy: advice("sync", "sync the store"),
      });
    if (history.floating.count() > 0)
      this.#report.note(
        reason`"${path}" has ${counted(history.floating.count(), "write")} that this node holds back and does not copy: see ${advice("show-held-writes", "the list of floating writes")}`,
      );
    if (type.recreate === undefined)
      this.#report.note(
        `the copy has the whole history of "${path}", deleted data included, because the type ${type.type} does not define recreate`,
      );
  }

  async #fetchFiles({ store, path, children }: Original): Promise<void> {
    const { files } = this.#options;
    if (files !== undefined && store.type.files !== undefined)
      this.#report.lackFiles(path, await fetchFiles(await files.of(store), this.#signal));
    for (const child of children) await this.#fetchFiles(child);
  }

  async #create(original: Original, parent: Store | undefined, create: CreateStore): Promise<Entry> {
    const { store: from, name, path, windowMs } = original;
    const { found, features } = this.#options;
    this.#signal.throwIfAborted();
    const isEncrypted = this.#options.isEncrypted === true || (parent === undefined && !!cipherOf(from));
    const entry = await create({ name, type: from.type.type, parent, windowMs, isEncrypted });
    const to = entry.store!;
    if (cipherOf(from) && !cipherOf(to))
      this.#report.note(`the copy of "${path}" is not encrypted, like its parent`);
    if (this.#options.parent !== undefined || found !== undefined) await features.emit("onCreated", to);
    return entry;
  }

  async #fill(original: Original, to: Store, create: CreateStore): Promise<void> {
    const { store: from, path, children } = original;
    const { files } = this.#options;
    // The child has this data, and its users may have changed it since. The copy would move it once more.
    const dataChild = children.find(({ store }) => hasMovedInto(from, store))?.store;
    const isMoved = dataChild !== undefined;
    if (isMoved && hasUnmovedData(from, dataChild))
      this.#report.lack({
        what: `some data that Lattice 0.6 has written to "${path}"`,
        remedy: reason`${advice("retry", "try again")} when an admin's updated node has synced with this one`,
      });
    const both = isMoved
      ? undefined
      : from.type.files && files && { source: await files.of(from), target: await files.of(to) };
    const isRecoded = both !== undefined && (cipherOf(from) ?? cipherOf(to)) !== undefined;
    if (!isMoved)
      await this.#copyContent(original, to, isRecoded ? await recodeFiles(both, this.#signal) : undefined);
    if (both !== undefined) this.#report.lackFiles(path, await copyFiles(both, this.#signal, { isRecoded }));
    for (const child of children)
      await this.#fill(child, (await this.#create(child, to, create)).store!, create);
  }

  async #copyContent({ store: from, path }: Original, to: Store, rewrite?: Rewrite): Promise<void> {
    const { readsAtOnce, relations, signal } = this.#options;
    const warn = (text: string): void => this.#report.note(`"${path}": ${text}`);
    // A new store may start in an earlier version than the original has reached.
    const schema = Math.min(from.system.schemaNow(), from.type.schema);
    if (to.system.schemaNow() < schema) await to.raise({ schema });
    assertCopyable(from);
    const before = jsonContentOf(from);
    if (from.type.recreate === undefined) await copyHistory(from, to, { signal, rewrite });
    else await copyState(from, to, { readsAtOnce, relations, team: this.#team, warn, signal, rewrite });
    // Such data may have arrived since the survey.
    this.#report.lackData(path, notRecreatedIn(from));
    const rejectedCount = rejectedCountIn(to);
    if (rejectedCount > 0)
      this.#report.lack({
        what: `${counted(rejectedCount, "write")} of "${path}" that its type has rejected`,
        remedy: `report this to the author of ${from.type.type}`,
      });
    // One device makes all writes of a copy, which changes a value that depends on their authors.
    else if (![before, jsonContentOf(from)].includes(jsonContentOf(to)))
      this.#report.lack({
        what: `the right value of "${path}"`,
        remedy: `give ${from.type.type} a recreate that gives the same value for any author, and copy while nobody writes`,
      });
  }
}

function namesOfPeople({ system }: Store): Map<string, string> {
  const devices = [...system.members(), ...system.formerMembers()];
  return new Map(devices.map(({ key }) => [toHex(system.personOf(key)), system.personName(key)]));
}

function notRecreatedIn({ type, state }: Store): string | undefined {
  return type.notRecreated?.(state!.tables);
}
