/**
 * `team.moveOldRows`: moves the rows that a change of a write rule has left behind into the app's tables; see
 * old-tables.ts. It loads on first use.
 *
 * The call does all that this person may: an admin moves the team's rows, and each person their own rows in circles. It
 * also rewrites the refs to rows whose ids change. Each row moves in one write, and its new id follows from the old row.
 * So the call can be interrupted, repeated, or run by two admins at once.
 */
import { advice, counted, fromHex, LatticeError, reason, type PubKey } from "@lattice/model";
import { mayEditInCircle, mayWriteRow, rowsV1, shownName } from "@lattice/rows/client";
import { nameInCircle } from "@lattice/rows/circles";
import type { TeamParts } from "../team-parts.ts";
import type { Team } from "../team.ts";
import { GroupRows, type FoundRow } from "./group-rows.ts";
import { NewIds } from "./new-ids.ts";

const Kind = rowsV1.Change_Kind;

type Options = NonNullable<Parameters<Team["moveOldRows"]>[0]>;

/** A batch that is too large for one write is halved. */
const BATCH_ROW_COUNT = 200;
/** These errors concern one row, such as one whose file no member has now. */
const CODES_OF_ROWS = [
  "already-exists",
  "conflict",
  "not-found",
  "too-large",
  "invalid-argument",
  "unavailable",
];

export async function moveOldRows(parts: TeamParts, options: Options = {}): Promise<number> {
  await parts.whenReadable();
  const noteSaved = parts.noteUnsaved();
  try {
    return await new Move(parts, options).run();
  } finally {
    noteSaved();
    // The status reports a store that cannot be read, and this error must not replace that of the move.
    await Promise.all([parts.catchUp(), parts.oldTables.check().catch(() => undefined)]);
  }
}

class Move {
  readonly #parts: TeamParts;
  readonly #options: Options;
  readonly #newIds: NewIds;
  readonly #errors: LatticeError[] = [];
  /** The rows of circles whose refs only another person may rewrite. */
  readonly #withOldRefs = new Set<string>();
  #movedCount = 0;

  constructor(parts: TeamParts, options: Options) {
    this.#parts = parts;
    this.#options = options;
    this.#newIds = new NewIds(parts.people);
  }

  /** Returns the number of moved rows, without the deleted ones. */
  async run(): Promise<number> {
    const { tables, people, extension } = this.#parts;
    const { isAdmin } = people.me();
    const ofTeam = new GroupRows(tables.options, this.#options.signal);
    await this.#newIds.add(ofTeam);
    if (isAdmin) await this.#move(ofTeam);
    for (const group of (await extension?.ownTables()) ?? []) {
      const ofCircle = new GroupRows(group, this.#options.signal);
      await this.#newIds.add(ofCircle);
      await this.#move(ofCircle);
    }

    if (this.#errors.length > 0) throw leftError(this.#movedCount, this.#errors);
    if (isAdmin) await this.#findOldRefsInAllCircles(ofTeam);
    else if ((await ofTeam.old()).some(({ isDeleted }) => !isDeleted))
      throw new LatticeError("permission-denied", "only admins may move the team's old rows: ask one");
    if (this.#withOldRefs.size > 0) throw oldRefsError(this.#movedCount, this.#withOldRefs.size);
    return this.#movedCount;
  }

  async #move(rows: GroupRows): Promise<void> {
    const { schemas } = rows.group;
    const candidates = [await rows.old()];
    for (const schema of schemas) if (this.#newIds.concern(schema)) candidates.push(await rows.of(schema));
    const changeByRow = new Map<FoundRow, rowsV1.Change>();
    for (const found of candidates.flat()) {
      const change = this.#changeOf(found);
      if (change !== undefined) changeByRow.set(found, change);
    }
    if (changeByRow.size === 0) return;

    // All is read before the first write, because a parent that has moved would seem deleted.
    const hidden = await rows.hidden();
    const changesOf = (some: Iterable<FoundRow>): rowsV1.Change[] =>
      [...some].flatMap((found) => changeByRow.get(found) ?? []);
    const others = [...changeByRow.keys()].filter((found) => !hidden.has(found));
    const relations = schemas.flatMap((schema) => schema.relations);
    // A hidden row needs its deleted parent. Orphans come last and without relations, so that no parent hides them.
    await this.#write(changesOf(others.filter(({ isDeleted }) => isDeleted)), relations);
    await this.#write(changesOf(hidden), relations);
    await this.#write(changesOf(others.filter(({ isDeleted }) => !isDeleted)), []);
  }

  /** Undefined if the row needs no change, or if another person must make it. */
  #changeOf(found: FoundRow): rowsV1.Change | undefined {
    const { schema, table, row, isDeleted } = found;
    const isOld = table !== schema.storedName;
    const edits = this.#newIds.editsOf(schema, row);
    if (!isOld && edits === undefined) return undefined;
    if (schema.lastingName !== undefined && !this.#mayChangeInCircle(found)) {
      if (!isOld && !isDeleted) this.#withOldRefs.add(`${schema.lastingName}\0${row.id}`);
      return undefined;
    }

    const kindOfMove = isDeleted ? Kind.DELETE : this.#options.force === true ? Kind.UPSERT : Kind.INSERT;
    return rowsV1.Change.create({
      kind: isOld ? kindOfMove : Kind.UPDATE,
      table: schema.storedName,
      id: this.#newIds.idOf(found),
      movedFrom: { table, id: row.id },
      ...edits,
    });
  }

  /** A moved row shows as the mover's. So only its author moves it, except to a table that only admins may write. */
  #mayChangeInCircle(found: FoundRow): boolean {
    const { schema, table, row } = found;
    const { id, role } = this.#parts.people.me();
    if (role === undefined || role === "reader") return false;
    const person = fromHex(id) as PubKey;
    const source = { table, id: row.id };
    const target = { table: schema.storedName, id: this.#newIds.idOf(found) };
    const mayWrite = [source, target].every((each) => mayWriteRow(each, { role, people: [person] }));
    if (!mayWrite || !mayEditInCircle(target, person)) return false;
    return table === schema.storedName || schema.rule === "admins" || this.#newIds.authorOf(found) === id;
  }

  /** A refused change does not stop the others. */
  async #write(
    changes: readonly rowsV1.Change[],
    relations: rowsV1.Relation[],
    batchSize = BATCH_ROW_COUNT,
  ): Promise<void> {
    const { signal } = this.#options;
    for (let at = 0; at < changes.length; at += batchSize) {
      const batch = changes.slice(at, at + batchSize);
      try {
        await this.#parts.tablesStore.client.write({ changes: batch, relations }, { signal });
        this.#movedCount += batch.filter(({ kind }) => kind === Kind.INSERT || kind === Kind.UPSERT).length;
      } catch (cause) {
        const error = LatticeError.from(cause);
        if (!CODES_OF_ROWS.includes(error.code)) throw error;
        if (batch.length === 1) this.#errors.push(error);
        else await this.#write(batch, relations, Math.ceil(batch.length / 2));
      }
    }
  }

  /** Refs are not sealed, so an admin also finds those in the circles of other people. */
  async #findOldRefsInAllCircles(rows: GroupRows): Promise<void> {
    const { extension, tablesStore } = this.#parts;
    const schemas = extension?.everyTable().schemas.filter((schema) => this.#newIds.concern(schema)) ?? [];
    if (schemas.length === 0) return;

    for (const { name: typed } of (await tablesStore.client.tables({ prefix: "$" })).tables) {
      const circle = typed.slice(0, typed.indexOf(":") + 1);
      for (const schema of schemas) {
        const table = circle + nameInCircle(schema.storedName);
        if (shownName(table) !== typed) continue;
        for (const row of await rows.existing(table))
          if (this.#newIds.editsOf(schema, row)) this.#withOldRefs.add(`${table}\0${row.id}`);
      }
    }
  }
}

function oldRefsError(movedCount: number, count: number): LatticeError {
  const rows = counted(count, "row of a circle still names", "rows of circles still name");
  const text = `moved ${counted(movedCount, "row")}, but ${rows} an old id: let each author call team.moveOldRows()`;
  return new LatticeError("failed-precondition", text);
}

function leftError(movedCount: number, errors: readonly LatticeError[]): LatticeError {
  const cause = errors[0]!;
  const summary = `moved ${counted(movedCount, "row")}, but not ${errors.length}: ${cause.message}`;
  const text =
    cause.code === "already-exists"
      ? reason`${summary}. Delete the row from the old table, or ${advice("force", "force it")} to replace the new one`
      : summary;
  return new LatticeError("failed-precondition", text, { cause });
}
