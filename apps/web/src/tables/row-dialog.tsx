/**
 * Shows a row with its authors, and edits it or adds a new one.
 *
 * It writes only the fields that were edited, and asks first if somebody else has changed one of those meanwhile.
 */
import { useMutation, useQuery } from "@tanstack/react-query";
import type { FormEvent, ReactNode } from "react";
import { LatticeError } from "@lattice/model/errors";
import { toHex } from "@lattice/model/internal/bytes";
import { keys, reloadStores, useMemberNames } from "../data/queries.ts";
import { ChangedNotice } from "../inputs/changed-notice.tsx";
import { useKept } from "../inputs/use-kept.ts";
import { Button } from "../parts/button.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { Identity } from "../parts/identity.tsx";
import { Empty, Loading } from "../parts/loading.tsx";
import { Problem } from "../parts/notice.tsx";
import { Ago } from "../parts/time.tsx";
import { toast } from "../parts/toast.ts";
import { useStoreAccess } from "../stores/store-access.ts";
import type { StoreTabProps } from "../stores/store-tab-props.ts";
import { shownText } from "../text/shown-text.ts";
import { FieldInput } from "./field-input.tsx";
import { kindIn, kindsOf, textOfValue, valueOfText } from "./field-text.ts";
import { FieldValue } from "./field-value.tsx";
import type { Table, WholeRow } from "./row-messages.ts";

const POLL_MS = 3_000;

interface RowDialogProps extends Pick<StoreTabProps, "id" | "methods"> {
  readonly table: Table;
  /** Undefined for a new row. */
  readonly rowId: string | undefined;
  readonly onClose: () => void;
}

/** By field: the text that was typed, and the one that the field had before that. */
type Draft = readonly (readonly [field: string, edit: { readonly text: string; readonly over: string }])[];

export function RowDialog(props: RowDialogProps): ReactNode {
  const { id, methods, table, rowId, onClose } = props;
  const { data, error } = useQuery({
    queryKey: [...keys.store(id), "row", table.name, rowId],
    queryFn: ({ signal }) =>
      methods.call<{ row?: WholeRow }>("Get", { table: table.name, id: rowId }, { signal }),
    enabled: rowId !== undefined,
    refetchInterval: POLL_MS,
  });
  return (
    <Dialog
      title={shownText(rowId === undefined ? `New row in ${table.name}` : `${table.name}/${rowId}`)}
      onClose={onClose}
      wide
    >
      <Problem what="Could not read the row" error={error} />
      {rowId === undefined || data?.row !== undefined ? (
        <RowForm {...props} row={data?.row} />
      ) : data === undefined ? (
        error === null && <Loading what="the row" />
      ) : (
        <Empty>This row does not exist on this device.</Empty>
      )}
    </Dialog>
  );
}

function RowForm({
  id,
  methods,
  table,
  row,
  onClose,
}: RowDialogProps & { readonly row: WholeRow | undefined }): ReactNode {
  const { mayWrite } = useStoreAccess(id);
  const names = useMemberNames(id);
  const [draft, setDraft, forget] = useKept<Draft>(`row.${JSON.stringify([id, table.name, row?.id])}`, []);
  const edits = new Map(draft);
  const values = valuesOf(row);
  const fields = Array.from(kindsOf(table), ([name, usual]) => {
    const kind = kindIn(values.get(name), usual);
    const saved = textOfValue(values.get(name), kind);
    const edit = edits.get(name);
    return { name, kind, saved, edit, ...(edit && valueOfText(edit.text, kind)) };
  });
  const edited = fields.filter(({ edit, saved }) => edit !== undefined && edit.text !== saved);
  const overtaken = edited.filter(({ edit, saved }) => edit!.over !== saved);
  const save = useMutation({
    mutationFn: async () => {
      if (edited.some(({ mistake }) => mistake !== undefined))
        throw new LatticeError("invalid-argument", "correct the marked field");
      const json = JSON.stringify(Object.fromEntries(edited.map(({ name, value }) => [name, value])));
      if (row === undefined)
        return await methods.call("Insert", { table: table.name, fields: json, new: true });
      // An update has no condition, so this looks again just before it writes.
      const now = valuesOf(
        (await methods.call<{ row?: WholeRow }>("Get", { table: table.name, id: row.id })).row,
      );
      if (edited.some(({ name, kind, edit }) => textOfValue(now.get(name), kind) !== edit!.over))
        throw new LatticeError("failed-precondition", "somebody has changed this row meanwhile");
      const unset = edited.filter(({ value }) => value === undefined).map(({ name }) => name);
      return await methods.call("Update", { table: table.name, id: row.id, fields: json, unset, new: true });
    },
    onSettled: reloadStores,
    onSuccess: () => {
      forget();
      toast({ text: `${row === undefined ? "Added a row to" : "Saved a row of"} ${table.name}` });
      onClose();
    },
  });
  const submit = (event?: FormEvent): void => {
    event?.preventDefault();
    if (!save.isPending && edited.length > 0 && overtaken.length === 0) save.mutate();
  };
  const signed = (author: Uint8Array, ms: number): ReactNode => (
    <>
      <Identity publicKey={author} name={names.get(toHex(author))} /> <Ago ms={ms} />
    </>
  );
  return (
    <form onSubmit={submit}>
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
              onChange={(text) => {
                save.reset();
                setDraft([...new Map(draft).set(name, { text, over: edit?.over ?? saved })]);
              }}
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
      {overtaken.map(({ name, saved, edit }) => (
        <ChangedNotice
          key={name}
          what={shownText(name)}
          onKeep={() => setDraft([...new Map(draft).set(name, { text: edit!.text, over: saved })])}
          onDiscard={() => setDraft(draft.filter(([field]) => field !== name))}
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
          {edited.length > 0 ? "Discard" : "Close"}
        </Button>
        {mayWrite && (
          <Button
            type="submit"
            variant="primary"
            isBusy={save.isPending || edited.length === 0 || overtaken.length > 0}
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
