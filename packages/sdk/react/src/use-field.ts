/** Binds an input, a textarea or a select to one field of a row. */
import { LatticeError, type Fields, type Row, type Table } from "@lattice/app";
import { useEffect, useLayoutEffect, useRef, useState } from "react";
import { useLatest } from "./use-latest.ts";
import { useRow } from "./use-rows.ts";

interface FieldEvent {
  readonly currentTarget: Element & { readonly value: string; readonly type?: string };
}

export interface FieldProps {
  readonly value: string;
  readonly "aria-invalid": boolean;
  readonly onChange: (event: FieldEvent) => void;
  readonly onFocus: (event: FieldEvent) => void;
  readonly onBlur: () => void;
  readonly onCompositionStart: (event: FieldEvent) => void;
  readonly onCompositionEnd: () => void;
  /** Why the text is not saved. Spreading the props leaves it out. */
  readonly error: string | undefined;
}

interface Editable<Patch = never> {
  readonly id: string;
  readonly $type: (patch: Patch) => string | undefined;
  readonly $endTyping: () => void;
  readonly $check: (patch: Patch) => string | undefined;
}

type TextName<Own> = Exclude<
  { [Name in keyof Own]: Own[Name] extends string | number | null | undefined ? Name : never }[keyof Own] &
    string,
  "id" | `$${string}`
>;

/** What the person has typed. The row may have something else: the schema can refuse a text, or trim it. */
interface Draft {
  readonly place: string;
  readonly text: string;
  readonly error: string | undefined;
  /** The row's text after the edit; undefined until the next render. The draft ends when that changes. */
  readonly stored: string | undefined;
  /**
   * Set while the draft must stay even then: during a composition, or while the person corrects an error. It is the last row
   * that they saw. Writing through it makes a conflict of a value that arrived unseen.
   */
  readonly seen: Editable<object> | undefined;
  readonly isComposing: boolean;
}

/**
 * Returns the props of an input that shows and writes one field of a row.
 *
 * @example
 * ```tsx
 * import { useField, useRow, useTeam } from "@lattice/react";
 *
 * function Title({ id }: { id: string }) {
 *   const task = useRow(useTeam(app).tables.tasks, id);
 *   return <input aria-label="Title" {...useField(task, "title")} />;
 * }
 * ```
 */
export function useField<Own extends Editable>(given: Own | undefined, name: TextName<Own>): FieldProps;
/** The same for a row that may not exist yet. The first keystroke inserts it, so its other fields need defaults. */
export function useField<Own extends Fields>(
  table: Table<Own> | undefined,
  id: string,
  name: TextName<Row<Own>>,
): FieldProps;
export function useField(first: unknown, second: string, third?: string): FieldProps {
  const table = third === undefined ? undefined : (first as Table | undefined);
  const { row, ...events } = useRowToBe(table, second);
  return useFieldOf(row ?? (first as Editable<object> | undefined), third ?? second, events);
}

interface EditEvents {
  /** Is called when an invalid keystroke has taken the edit back. */
  readonly onTakenBack: () => void;
  readonly onEnd: () => void;
}

interface RowToBe extends EditEvents {
  readonly row: Editable<object> | undefined;
}

/** Stands in for a missing row. A keystroke must not replace one that was deleted meanwhile, or that this app cannot show. */
function useRowToBe(table: Table | undefined, id: string): RowToBe {
  const found = useRow(table!, table && id);
  const [shown, setShown] = useState<{ readonly table: Table | undefined; readonly id: string }>();
  const wasShown = shown?.id === id && shown.table === table;
  if (found !== undefined && !wasShown) setShown({ table, id });
  /** The JSON of the row that a single letter has inserted. That row is only a step on the way to a text. */
  const firstStep = useRef<string>(undefined);
  const now = () => table?.row(id).getSnapshot();

  const onEnd = (): void => void (firstStep.current = undefined);
  const onTakenBack = (): void => {
    const row = now()?.value;
    if (row === undefined || JSON.stringify([table!.name, row]) !== firstStep.current) return;
    onEnd();
    void row.$delete();
    setShown(undefined);
  };
  if (table === undefined || found !== undefined) return { row: found, onTakenBack, onEnd };

  const insert = (patch: object): undefined => {
    // A later failure rolls the row back, and the team reports it.
    void table.upsert({ ...patch, id });
    const isLetter = String(Object.values(patch)[0]).length === 1;
    firstStep.current = isLetter ? JSON.stringify([table.name, now()!.value]) : undefined;
  };
  const $check = () => (wasShown ? "it was deleted" : now()!.invalid[0]?.problem);
  const row = { id, $check, $type: (patch: object) => $check() ?? insert(patch), $endTyping: onEnd };
  return { row, onTakenBack, onEnd };
}

function useFieldOf(row: Editable<object> | undefined, name: string, events: EditEvents): FieldProps {
  const value = row && (Reflect.get(row, name) as string | number | null | undefined);
  const place = JSON.stringify([row?.id, name]);
  const stored = String(value ?? "");
  const [last, setDraft] = useState<Draft>();
  const draft = last && stillValid(last, { place, stored, row });
  if (draft !== last) setDraft(draft);
  const focused = useRef<Element>(undefined);
  const text = draft?.text ?? stored;
  useCaret(focused.current, text);
  const typedInto = useRef<Editable<object>>(undefined);
  const endTyping = (): void => {
    typedInto.current?.$endTyping();
    typedInto.current = undefined;
    events.onEnd();
  };
  // An input that is removed, or bound to another field, gets no event for losing the focus.
  const latestEnd = useLatest(endTyping);
  useEffect(() => () => latestEnd.current(), [place, latestEnd]);

  const props: Omit<FieldProps, "error"> = {
    value: text,
    "aria-invalid": draft?.error !== undefined,
    onChange({ currentTarget: { value: typed, type } }) {
      const seen = draft?.seen ?? row;
      const isComposing = draft?.isComposing ?? false;
      const isNumber = typeof value === "number" || type === "number" || type === "range";
      const patches = meaningsOf(typed, isNumber).map((meaning) => ({ [name]: meaning }));
      const error = seen && save(seen, patches, events);
      typedInto.current = seen;
      // A choice is complete at once.
      if (type?.startsWith("select") === true) endTyping();
      const isHeld = isComposing || error !== undefined;
      setDraft({
        place,
        text: typed,
        error,
        stored: undefined,
        // A refusal may take typing back, so the row that the person has seen is then that of the next render.
        seen: isHeld && (error === undefined || draft?.seen !== undefined) ? seen : undefined,
        isComposing,
      });
    },
    onFocus: ({ currentTarget }) => void (focused.current = currentTarget),
    onBlur() {
      focused.current = undefined;
      endTyping();
      setDraft((now) =>
        now?.error === undefined ? undefined : { ...now, seen: undefined, isComposing: false },
      );
    },
    onCompositionStart: ({ currentTarget: { value: typed } }) =>
      setDraft({
        place,
        text: typed,
        error: draft?.error,
        stored,
        seen: draft?.seen ?? row,
        isComposing: true,
      }),
    onCompositionEnd: () =>
      setDraft(
        (now) => now && { ...now, seen: now.error === undefined ? undefined : now.seen, isComposing: false },
      ),
  };
  return Object.defineProperty(props, "error", { value: draft?.error }) as FieldProps;
}

function stillValid(
  draft: Draft,
  { place, stored, row }: { place: string; stored: string; row: Editable<object> | undefined },
): Draft | undefined {
  if (draft.place !== place) return undefined;
  if (draft.stored === undefined)
    return { ...draft, stored, seen: draft.seen ?? (draft.error === undefined ? undefined : row) };
  return draft.stored === stored || draft.seen !== undefined ? draft : undefined;
}

/** The values that a text can stand for, the best first. */
function meaningsOf(text: string, isNumber: boolean): unknown[] {
  if (text === "") return ["", undefined, null];
  if (text.trim() === "" || !Number.isFinite(Number(text))) return [text];
  // A select does not say what it holds, and neither does an empty field.
  return isNumber ? [Number(text), text] : [text, Number(text)];
}

/** Writes the first patch that the schema accepts. Otherwise it takes the edit back, and returns the problem. */
function save(row: Editable<object>, patches: readonly object[], events: EditEvents): string | undefined {
  const accepted = patches.filter((patch) => row.$check(patch) === undefined);
  let firstProblem: string | undefined;
  // A row that does not exist yet refuses a value only when it is written.
  for (const patch of accepted.length > 0 ? accepted : patches.slice(0, 1)) {
    const problem = write(row, patch, events);
    if (problem === undefined) return undefined;
    firstProblem ??= problem;
  }
  return firstProblem;
}

function write(row: Editable<object>, patch: object, { onTakenBack }: EditEvents): string | undefined {
  try {
    const problem = row.$type(patch);
    if (problem !== undefined) onTakenBack();
    return problem;
  } catch (error) {
    return LatticeError.from(error).message;
  }
}

/** Keeps the selection of an input at its letters when React replaces the text. Browsers would move it to the end. */
function useCaret(element: Element | undefined, text: string): void {
  const input = element as HTMLInputElement | undefined;
  // Read while rendering, because the text is already replaced when effects run. Selects and number inputs have no selection.
  const before =
    typeof input?.selectionStart === "number" && input.value !== text
      ? {
          text: input.value,
          start: input.selectionStart,
          end: input.selectionEnd!,
          direction: input.selectionDirection,
        }
      : undefined;
  useLayoutEffect(() => {
    if (before === undefined) return;
    const move = moverOf(before.text, text);
    input!.setSelectionRange(move(before.start), move(before.end), before.direction ?? undefined);
  });
}

/** Takes the change for one replacement between the common start and the common end. */
function moverOf(from: string, to: string): (position: number) => number {
  const shorter = Math.min(from.length, to.length);
  let start = 0;
  let end = 0;
  while (start < shorter && from[start] === to[start]) start += 1;
  while (end < shorter - start && from.at(-1 - end) === to.at(-1 - end)) end += 1;
  return (position) => {
    if (position <= start) return position;
    return position >= from.length - end
      ? position + to.length - from.length
      : Math.min(position, to.length - end);
  };
}
