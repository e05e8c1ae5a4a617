/**
 * Shows a row with its authors, and edits it or adds a new one. A table begins with its first row.
 *
 * It writes only the fields that were edited, and asks first if somebody else has changed one of those meanwhile.
 * The input stays if somebody deletes the row, and saving then brings the row back.
 */
import { useMutation, useQuery } from "@tanstack/react-query";
import { useState, type FormEvent, type ReactNode } from "react";
import { LatticeError } from "@lattice/model/errors";
import { toHex } from "@lattice/model/internal/bytes";
import { keys, reloadStores, useMemberNames } from "../data/queries.ts";
import { repeatSearches } from "../data/use-search.ts";
import { UnsavedText } from "../fields/unsaved-draft.tsx";
import { ChangedNotice } from "../inputs/changed-notice.tsx";
import { TextField } from "../inputs/text-field.tsx";
import { useKept } from "../inputs/use-kept.ts";
import { Button } from "../parts/button.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { Identity } from "../parts/identity.tsx";
import { Empty, Loading } from "../parts/loading.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { Ago } from "../parts/time.tsx";
import { toast } from "../parts/toast.ts";
import { navigate } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { useStoreAccess } from "../stores/store-access.ts";
import type { StoreTabProps } from "../stores/store-tab-props.ts";
import { shownText } from "../text/shown-text.ts";
import { FieldInput } from "./field-input.tsx";
import { kindIn, kindsOf, textOfValue, valueOfText } from "./field-text.ts";
import { FieldValue } from "./field-value.tsx";
import { BLANK_FIELD, checkNewFields, NewFields, type NewField } from "./new-fields.tsx";
import type { Table, WholeRow } from "./row-messages.ts";

const POLL_MS = 3_000;

interface RowDialogProps extends Pick<StoreTabProps, "id" | "methods"> {
  readonly tables: readonly Table[];
  /** Undefined for a new table. Only its first value counts. */
  readonly tableName: string | undefined;
  /** Undefined for a new row. */
  readonly rowId: string | undefined;
  readonly onClose: () => void;
}

interface Edit {
  readonly text: string;
  /** The text that the field had before the edit. */
  readonly over: string;
  readonly kind: string;
}

interface Draft {
  readonly edits: readonly (readonly [field: string, edit: Edit])[];
  readonly added: readonly NewField[];
  /** The name of a new table. */
  readonly table: string;
}

export function RowDialog(props: RowDialogProps): ReactNode {
  const { id, methods, rowId, onClose } = props;
  // A table is no longer listed after its last row is deleted, and the page behind then shows another one.
  const [tableName] = useState(props.tableName);
  const { data, error } = useQuery({
    queryKey: [...keys.store(id), "row", tableName, rowId],
    queryFn: ({ signal }) =>
      methods.call<{ row?: WholeRow }>("Get", { table: tableName, id: rowId }, { signal }),
    enabled: rowId !== undefined,
    refetchInterval: POLL_MS,
  });
  const ofNew = tableName === undefined ? "New table" : `New row in ${tableName}`;
  return (
    <Dialog
      title={shownText(rowId === undefined ? ofNew : `${tableName ?? ""}/${rowId}`)}
      onClose={onClose}
      wide
    >
      <Problem what="Could not read the row" error={error} />
      {rowId === undefined || data !== undefined ? (
        <RowForm {...props} tableName={tableName} row={data?.row} />
      ) : (
        error === null && <Loading what="the row" />
      )}
    </Dialog>
  );
}

function RowForm(props: RowDialogProps & { readonly row: WholeRow | undefined }): ReactNode {
  const { id, methods, tables, tableName, rowId, row, onClose } = props;
  const { mayWrite } = useStoreAccess(id);
  const names = useMemberNames(id);
  const start: Draft = { edits: [], added: tableName === undefined ? [BLANK_FIELD] : [], table: "" };
  const [draft, setDraft, forget] = useKept(`row-draft.${JSON.stringify([id, tableName, rowId])}`, start);
  const table = tableName ?? draft.table.trim();
  const isDeleted = rowId !== undefined && row === undefined;
  const edits = new Map(draft.edits);
  const values = valuesOf(row);
  const listed = tables.find(({ name }) => name === tableName);
  // A deleted row shows only what was typed. A field leaves its table with the last row that has it.
  const kinds = listed === undefined || isDeleted ? new Map<string, string>() : kindsOf(listed);
  for (const [name, { kind }] of edits) if (!kinds.has(name)) kinds.set(name, kind);
  const fields = Array.from(kinds, ([name, usual]) => {
    const edit = edits.get(name);
    const kind = kindIn(values.get(name), usual);
    const saved = isDeleted ? edit!.over : textOfValue(values.get(name), kind);
    return { name, kind, saved, edit, ...(edit && valueOfText(edit.text, kind)) };
  });
  const edited = fields.filter(({ edit, saved }) => edit !== undefined && edit.text !== saved);
  const overtaken = edited.filter(({ edit, saved }) => edit!.over !== saved);
  const taken = [...kinds.keys(), ...(listed?.fields ?? []).map(({ name }) => name)];
  const added = checkNewFields(draft.added, taken);
  const isNameTaken = tableName === undefined && tables.some(({ name }) => name === table);
  const written = [...edited, ...added.filter(({ name, text }) => (name + text).trim() !== "")];
  const typedLines = written.map(
    (field) => `${field.name}: ${"saved" in field ? field.edit!.text : field.text}`,
  );
  const save = useMutation({
    mutationFn: async () => {
      if (table === "") throw new LatticeError("invalid-argument", "give the table a name");
      if (
        isNameTaken ||
        written.some(({ mistake }) => mistake) ||
        added.some(({ nameMistake }) => nameMistake)
      )
        throw new LatticeError("invalid-argument", "correct the marked field");
      const json = JSON.stringify(
        Object.fromEntries(
          written.map((field) => ["edit" in field ? field.name : field.name.trim(), field.value]),
        ),
      );
      if (rowId === undefined) return await methods.call("Insert", { table, fields: json, new: true });
      const address = { table, id: rowId };
      const read = async (): Promise<WholeRow | undefined> =>
        (await methods.call<{ row?: WholeRow }>("Get", address)).row;
      if (isDeleted && (await read()) === undefined) await methods.call("Restore", address);
      // An update has no condition, so this looks again just before it writes.
      const current = await read();
      if (current === undefined)
        throw new LatticeError("failed-precondition", "somebody has deleted this row meanwhile");
      const now = valuesOf(current);
      if (edited.some(({ name, kind, edit }) => textOfValue(now.get(name), kind) !== edit!.over))
        throw new LatticeError("failed-precondition", "somebody has changed this row meanwhile");
      const unset = edited.filter(({ value }) => value === undefined).map(({ name }) => name);
      return await methods.call("Update", { ...address, fields: json, unset, new: true });
    },
    onSettled: reloadStores,
    onSuccess: () => {
      repeatSearches();
      forget();
      toast({ text: `${rowId === undefined ? "Added a row to" : "Saved a row of"} ${table}` });
      onClose();
      if (tableName === undefined) navigate(storePath(id, "data", table));
    },
  });
  const change = (part: Partial<Draft>): void => {
    if (save.isError) save.reset();
    setDraft({ ...draft, ...part });
  };
  const submit = (event?: FormEvent): void => {
    event?.preventDefault();
    if (!save.isPending && written.length > 0 && overtaken.length === 0) save.mutate();
  };
  if (isDeleted && edits.size + added.length === 0)
    return <Empty>This row does not exist on this device.</Empty>;
  const signed = (author: Uint8Array, ms: number): ReactNode => (
    <>
      <Identity publicKey={author} name={names.get(toHex(author))} /> <Ago ms={ms} />
    </>
  );
  return (
    <form onSubmit={submit}>
      {tableName === undefined && (
        <TextField
          label="Name of the table"
          dir="auto"
          value={draft.table}
          mistake={isNameTaken && !save.isPending ? "This table exists. Choose another name." : undefined}
          onChange={(text) => change({ table: text })}
          help="A table begins with its first row."
        />
      )}
      {isDeleted && !save.isPending && (
        <Notice kind="warning">
          Somebody deleted this row while you were typing. Saving brings it back.
        </Notice>
      )}
      {row && <p className="muted">Added by {signed(row.author, row.createdMs)}</p>}
      {fields.map(({ name, kind, saved, edit, mistake }) => {
        const file = row?.files.find(({ field }) => field === name);
        const write = row?.writes.find((each) => each.fields.includes(name));
        const help = write && (
          <>
            {signed(write.author, write.timeMs)}{" "}
            {row!.conflicts.some(({ field }) => field === name) && (
              <span className="badge badge-conflict">conflict</span>
            )}
          </>
        );
        // A rich text would lose its formatting.
        if (mayWrite && kind !== "file" && kind !== "text" && file === undefined)
          return (
            <FieldInput
              key={name}
              {...{ name, kind, saved, mistake, help }}
              text={edit?.text ?? saved}
              onChange={(text) =>
                change({ edits: [...new Map(edits).set(name, { text, kind, over: edit?.over ?? saved })] })
              }
              onSubmit={submit}
            />
          );
        return (
          row && (
            <div key={name} className="field">
              <strong>{shownText(name)}</strong>
              <div>
                <FieldValue store={id} value={values.get(name)} file={file} />
              </div>
              {help && <p className="field-help">{help}</p>}
            </div>
          )
        );
      })}
      {mayWrite ? (
        <NewFields fields={added} onChange={(next) => change({ added: next })} />
      ) : (
        <UnsavedText id={id} text={typedLines.join("\n")} />
      )}
      {overtaken.map(({ name, saved, edit }) => (
        <ChangedNotice
          key={name}
          what={shownText(name)}
          onKeep={() => change({ edits: [...new Map(edits).set(name, { ...edit!, over: saved })] })}
          onDiscard={() => change({ edits: draft.edits.filter(([field]) => field !== name) })}
        >
          It is now <code>{shownText(saved) || "empty"}</code>.
        </ChangedNotice>
      ))}
      <Problem what="Could not save the row" error={overtaken.length > 0 ? null : save.error} />
      <div className="form-end">
        <Button
          onClick={() => {
            forget();
            onClose();
          }}
        >
          {written.length > 0 ? "Discard" : "Close"}
        </Button>
        {mayWrite && (
          <Button
            type="submit"
            variant="primary"
            isBusy={save.isPending || written.length === 0 || overtaken.length > 0}
          >
            Save
          </Button>
        )}
      </div>
    </form>
  );
}

function valuesOf(row: WholeRow | undefined): Map<string, unknown> {
  return new Map(Object.entries(JSON.parse(row?.fields || "{}") as object));
}
