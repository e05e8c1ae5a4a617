/**
 * Copies the present state of a store and of those below it into a new root store, as new writes of this node. Service.
 *
 * This replaces a store whose history or timestamps are unwanted. Neither can be corrected in place, because other members
 * already have them.
 */
import { advice, counted, LatticeError, reason, type Reason } from "@lattice/model";
import type { Files } from "@lattice/files";
import type { Store } from "@lattice/kernel";
import { blockError } from "@lattice/kernel/internal";
import { childrenOf } from "../../stores/child-stores.ts";
import type { Lifecycle } from "../lifecycle/lifecycle.ts";
import type { Entry, StoreCatalog } from "../../stores/store-catalog.ts";
import type { NameClashes } from "../../stores/name-clashes.ts";
import type { CreateStore, StoreFactory } from "../../stores/store-factory.ts";
import { checkStoreName } from "../../stores/store-name.ts";
import { copyHistory, copyState, StateChanged } from "./copy-content.ts";
import { copyFiles, fetchFiles } from "./copy-files.ts";
import { CopyReport } from "./copy-report.ts";

export interface CopyRequest {
  readonly name: string;
  /** Whether to copy even if stores, writes or files are missing. The warnings then name them. Default: false. */
  readonly acceptIncomplete?: boolean | undefined;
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
}

interface Original {
  readonly store: Store;
  readonly name: string;
  readonly path: string;
  readonly children: readonly Original[];
}

export async function copyStore(from: Store, request: CopyRequest, ports: CopyPorts): Promise<Copy> {
  checkStoreName(request.name);
  const copy = (readsAtOnce: boolean): Promise<Copy> =>
    new Copier({ ...ports, ...request, readsAtOnce }).copy(from);
  try {
    return await copy(false);
  } catch (error) {
    if (!(error instanceof StateChanged)) throw error;
    // A busy store may never be still for long enough, so the second attempt spends memory instead.
    return await copy(true);
  }
}

type CopierOptions = CopyRequest & CopyPorts & { readonly readsAtOnce: boolean };

/** One attempt. */
class Copier {
  readonly #options: CopierOptions;
  readonly #signal: AbortSignal;
  readonly #report = new CopyReport();
  readonly #absentPaths: string[] = [];

  constructor(options: CopierOptions) {
    this.#options = options;
    this.#signal = options.signal ?? new AbortController().signal;
  }

  async copy(from: Store): Promise<Copy> {
    const { catalog, factory, nameClashes, name, acceptIncomplete = false } = this.#options;
    const entry = catalog.entryOf(from);
    if (entry === undefined) throw new LatticeError("not-found", "the store was deleted");
    const top = { ...this.#survey(entry, from), name };
    this.#report.lackChildren(this.#absentPaths.sort());
    if (!acceptIncomplete) {
      await this.#fetchFiles(top);
      this.#report.assertComplete();
    }
    const copy = await factory.draft(async (create) => {
      const created = await this.#copyTree(top, undefined, create);
      // Damage shows only when the content is read.
      if (!acceptIncomplete) this.#report.assertComplete();
      this.#signal.throwIfAborted();
      return created;
    });
    const clashes = [...nameClashes.of(copy), ...nameClashes.amongSiblings(copy)];
    return { ...copy, warnings: [...this.#report.warnings, ...clashes] };
  }

  #survey(entry: Entry, store: Store): Original {
    const { catalog } = this.#options;
    const path = catalog.pathOf(entry);
    assertCopyable(store);
    this.#surveyWrites(entry, store);
    const children: Original[] = [];
    for (const { entry: child, path: below, status } of childrenOf(entry, catalog)) {
      if (status === "destroyed") continue;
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
    return { store, name: catalog.nameOf(entry), path, children };
  }

  #isCut(child: Entry): boolean {
    const closure = this.#options.lifecycle.closureOf(child);
    return closure?.kind === "cut" && closure.origin.row === child.row;
  }

  #surveyWrites(entry: Entry, { type, history }: Store): void {
    const path = this.#options.catalog.pathOf(entry);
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

  async #copyTree(original: Original, parent: Store | undefined, create: CreateStore): Promise<Entry> {
    const { store: from, name, path, children } = original;
    const { files } = this.#options;
    this.#signal.throwIfAborted();
    const entry = await create({ name, type: from.type.type, parent });
    const to = entry.store!;
    await this.#copyContent(original, to);
    if (files !== undefined && from.type.files !== undefined) {
      const [source, target] = [await files.of(from), await files.of(to)];
      this.#report.lackFiles(path, await copyFiles({ source, target }, this.#signal));
    }
    for (const child of children) await this.#copyTree(child, to, create);
    return entry;
  }

  async #copyContent({ store: from, path }: Original, to: Store): Promise<void> {
    const { readsAtOnce, signal } = this.#options;
    const warn = (text: string): void => this.#report.note(`"${path}": ${text}`);
    assertCopyable(from);
    if (from.type.recreate === undefined) await copyHistory(from, to, signal);
    else await copyState(from, to, { readsAtOnce, warn, signal });
    const rejectedCount = to.status().poisonCount;
    if (rejectedCount > 0)
      this.#report.lack({
        what: `${counted(rejectedCount, "write")} of "${path}" that its type has rejected`,
        remedy: `report this to the author of ${from.type.type}`,
      });
  }
}

function assertCopyable({ type, isOpen, gate }: Store): void {
  if (type.tracksSeen === true && type.recreate === undefined)
    throw new LatticeError("unimplemented", `a ${type.type} cannot be copied: its type must define recreate`);
  if (!isOpen) throw new LatticeError("unavailable", "the store was closed during the copy: copy it again");
  const block = gate.find("rebuilding") ?? gate.find("needs-update");
  if (block !== undefined) throw blockError(block);
}
