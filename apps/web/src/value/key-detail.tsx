/** Shows a key: its value, its conflict and its earlier values. */
import { useMutation, useQuery, type UseQueryResult } from "@tanstack/react-query";
import { useState, type ReactNode } from "react";
import { keys, useMemberNames } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import type { StoreMethods } from "../data/store-methods.ts";
import { CopyButton } from "../parts/copy-button.tsx";
import { ConfirmButton } from "../parts/confirm-button.tsx";
import { Icon } from "../parts/icon.tsx";
import { Identity } from "../parts/identity.tsx";
import { Loading } from "../parts/loading.tsx";
import { Problem } from "../parts/notice.tsx";
import { Ago } from "../parts/time.tsx";
import { useStoreAccess } from "../stores/store-access.ts";
import { bytesLine, naturalForm, writeBytes } from "../text/bytes-text.ts";
import { toHex } from "../text/hex.ts";
import { sizeText } from "../text/numbers.ts";
import { hlcToMs } from "../text/times.ts";
import { ConflictView } from "../conflict/conflict-view.tsx";
import { FileUpload, FileValue } from "./file-value.tsx";
import { KeyHistory } from "./key-history.tsx";
import { keyQuery } from "./key-query.ts";
import { ValueEditor } from "./value-editor.tsx";
import { conditionOf } from "./value-draft.ts";
import type { Head, InspectReply } from "./kv-messages.ts";

interface KeyDetailProps {
  readonly id: string;
  readonly methods: StoreMethods;
  readonly entryKey: Uint8Array;
  readonly onClose: () => void;
}

function useHeads({ id, methods, entryKey }: KeyDetailProps): UseQueryResult<InspectReply> {
  return useQuery({
    queryKey: [...keyQuery(id, entryKey), "heads"],
    queryFn: ({ signal }) => methods.call<InspectReply>("Inspect", { key: entryKey }, { signal }),
    refetchInterval: 5_000,
  });
}

export function KeyDetail({
  keyBytes,
  ...rest
}: Omit<KeyDetailProps, "entryKey"> & {
  readonly keyBytes: Uint8Array;
  readonly store?: unknown;
}): ReactNode {
  const props = { ...rest, entryKey: keyBytes };
  const { id, methods, entryKey, onClose } = props;
  const { data, error, refetch } = useHeads(props);
  const names = useMemberNames(id);
  const { mayWrite } = useStoreAccess(id);
  const heads = data?.heads ?? [];
  const winner = heads[0];
  return (
    <div className="key-detail">
      <KeyTitle entryKey={entryKey} onClose={onClose} />
      {data === undefined ? (
        error === null ? (
          <Loading what="the key" />
        ) : null
      ) : winner === undefined ? (
        <p className="muted">
          This key does not exist{data.heads.length === 0 ? ", and never did on this node" : ""}.
        </p>
      ) : (
        <p className="key-facts muted">
          {winner.value === undefined ? "removed by" : "written by"}{" "}
          <Identity publicKey={winner.author} name={names.get(toHex(winner.author))} />{" "}
          <Ago ms={hlcToMs(winner.timestamp)} />
          {winner.value === undefined ? "" : `, ${sizeText(winner.file?.size ?? winner.value.length)}`}
        </p>
      )}
      <Problem what="The key could not be read" error={error} onRetry={() => void refetch()} />
      <ConflictView id={id} methods={methods} entryKey={entryKey} heads={heads} onMerge={focusEditor} />
      {winner?.file === undefined || heads.length > 1 ? null : (
        <FileValue id={id} entryKey={entryKey} file={winner.file} version={winner.hash} />
      )}
      {data === undefined ? null : (
        <ValueEditor id={id} methods={methods} entryKey={entryKey} heads={heads} />
      )}
      {data === undefined || !mayWrite ? null : <FileUpload {...props} heads={heads} />}
      {winner?.value === undefined || !mayWrite ? null : <RemoveKey {...props} heads={heads} />}
      <KeyHistory id={id} methods={methods} entryKey={entryKey} heads={data?.heads} />
    </div>
  );
}

/** The editor of a file appears only with the next render. */
function focusEditor(): void {
  requestAnimationFrame(() => document.querySelector<HTMLElement>(".value-editor textarea")?.focus());
}

function KeyTitle({
  entryKey,
  onClose,
}: {
  readonly entryKey: Uint8Array;
  readonly onClose: () => void;
}): ReactNode {
  const [form, setForm] = useState(naturalForm(entryKey));
  const other = form === "hex" ? "text" : "hex";
  const canBeOther = writeBytes(entryKey, other) !== undefined;
  return (
    <header className="key-title">
      <button
        type="button"
        className="button button-quiet button-icon split-back"
        aria-label="Back to the keys"
        onClick={onClose}
      >
        <Icon name="close" />
      </button>
      <h2 className="mono">{writeBytes(entryKey, form) ?? bytesLine(entryKey)}</h2>
      {canBeOther ? (
        <button type="button" className="button button-quiet" onClick={() => setForm(other)}>
          as {other}
        </button>
      ) : null}
      <CopyButton text={writeBytes(entryKey, form) ?? toHex(entryKey)} what="the key" />
    </header>
  );
}

/** Deletes the key only if it still has the values that the user has seen. */
function RemoveKey({
  id,
  methods,
  entryKey,
  heads,
}: KeyDetailProps & { readonly heads: readonly Head[] }): ReactNode {
  const remove = useMutation({
    mutationFn: (seen: readonly Head[]) => methods.call("Delete", { key: entryKey, if: conditionOf(seen) }),
    onSettled: () => queryClient.invalidateQueries({ queryKey: keys.store(id) }),
  });
  return (
    <div className="remove-key">
      <ConfirmButton
        question="Delete this key?"
        verb="Delete"
        disabled={remove.isPending}
        onConfirm={() => remove.mutate(heads)}
      >
        Delete the key
      </ConfirmButton>
      <Problem what="Could not delete the key" error={remove.error} />
    </div>
  );
}
