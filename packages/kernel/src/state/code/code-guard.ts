/**
 * Keeps the state of a user's type from code that gives earlier writes other results (store-types.md). Core.
 * `CodeCheck` replays the log, and brings the verdict.
 *
 *   opening ──▶ checking ──── same, or unknown ────▶ free
 *                  │ different                        │ a later check finds a difference
 *                  ▼                                  │
 *               differs ◀─────────────────────────────┘
 *                  └──── accepted, here or by an admin's raise ──▶ free, after a rebuild
 *
 * Invariants
 *  1. While the guard holds the state, no code of the type writes to it. Its cursor names the earlier code, and its
 *     standings stay as they are. So the earlier code finds its own results again.
 *  2. A free state has the note of this code. A state with another note is rebuilt.
 */
import type { Storage } from "@lattice/storage";
import type { StoreType } from "@lattice/store";
import { SYSTEM_LAYOUT, type SystemState } from "@lattice/systemstore";
import { ALWAYS_CHECKED_COUNT_MAX } from "../../base/limits.ts";
import { META_TABLE } from "../../base/tables.ts";
import type { BlockOf } from "../../gate/block.ts";
import type { Cursor } from "../cursor.ts";
import { codeOf } from "../state-metadata.ts";
import { DIFFERS, noteOf, putNote, readNote } from "./code-note.ts";

/** `unknown`: something other than the code may explain a difference, such as a key that has arrived since. */
export type CodeVerdict = "same" | "different" | "unknown";

interface CodeGuardOptions {
  readonly storage: Pick<Storage, "table" | "transaction">;
  readonly type: StoreType;
  readonly system: SystemState;
  readonly cursor: () => Cursor;
  /** Whether the store type's part shows exactly the writes up to the cursor. */
  readonly isWhole: () => boolean;
}

export class CodeGuard {
  readonly #options: CodeGuardOptions;
  readonly #note: string | undefined;
  #hold: "checking" | "differs" | undefined;

  constructor(options: CodeGuardOptions) {
    this.#options = options;
    this.#note = noteOf(options.type);
  }

  get isHolding(): boolean {
    return this.#hold !== undefined;
  }

  get isChecking(): boolean {
    return this.#hold === "checking";
  }

  /** Whether a replay can be compared with the state now. */
  get isComparable(): boolean {
    const { cursor, isWhole } = this.#options;
    if (this.#note === undefined || this.#hold === "differs") return false;
    return cursor().wseq > 0 && cursor().code.systemLayout === SYSTEM_LAYOUT && isWhole();
  }

  /** Whether the rows may have another form than this code gives them. */
  get hasOtherLayout(): boolean {
    const { type, cursor } = this.#options;
    const { schema, typeLayout } = cursor().code;
    return typeLayout !== codeOf(type).typeLayout || (type.layoutOf !== undefined && schema !== type.schema);
  }

  /** Whether release 0.6 has written the state with this version. It let changed code continue a state. */
  get mayBeMixed(): boolean {
    return this.#storedNote === undefined && !this.#hasOtherVersion;
  }

  /** Whether the state may have the results of another build. */
  get hasOtherNote(): boolean {
    return (
      this.#note !== undefined && this.#options.cursor().systemWseq > 0 && this.#storedNote !== this.#note
    );
  }

  /** Whether an admin has accepted the results of a version that came after the state's, and that this code has. */
  get isAccepted(): boolean {
    const { system, type, cursor } = this.#options;
    const accepted = system.acceptedSchema();
    return cursor().code.schema < accepted && accepted <= type.schema;
  }

  /** The source of this block for the gate. */
  block(): BlockOf<"needs-update"> | undefined {
    if (this.#note === undefined) return undefined;
    const { type, schema: supported } = this.#options.type;
    const accepted = this.#options.system.acceptedSchema();
    // The team has accepted other results, so even the earlier writes are outdated here.
    if (accepted > supported) return { kind: "needs-update", type, needed: accepted, supported };
    if (this.#hold !== "differs") return undefined;
    return { kind: "needs-update", type, needed: supported, supported, cause: "changed-code" };
  }

  /** Holds the state if its code must be checked. `logCount` is the length of the log. */
  open(logCount: number): void {
    if (!this.isComparable || this.isAccepted) return;
    const mayHaveChanged =
      this.hasOtherNote || this.#hasOtherVersion || this.#options.type.build?.isInDevelopment === true;
    if (mayHaveChanged || logCount <= ALWAYS_CHECKED_COUNT_MAX) this.#hold = "checking";
  }

  /** Holds the state until the store closes, or the new results are accepted. */
  pause(): void {
    this.#hold = "differs";
    // A state of release 0.6 stays without a note, so that its own code can still rebuild it once.
    if (this.#storedNote !== undefined) this.#put(DIFFERS);
  }

  release(): void {
    this.#hold = undefined;
  }

  /** Notes that the state has the results of this code, or will have them after the rebuild that has begun. */
  approve(): void {
    if (this.hasOtherNote) this.#put(this.#note);
  }

  get #hasOtherVersion(): boolean {
    const { type, cursor } = this.#options;
    return this.hasOtherLayout || cursor().code.schema !== type.schema;
  }

  get #storedNote(): string | undefined {
    return readNote(this.#options.storage.table(META_TABLE));
  }

  #put(note: string | undefined): void {
    if (note === this.#storedNote) return;
    this.#options.storage.transaction((table) => putNote(table(META_TABLE), note));
  }
}
