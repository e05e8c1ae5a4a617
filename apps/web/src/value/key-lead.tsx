/** Says who last changed a key and which devices have that change, and offers what to do with it. */
import { useQuery } from "@tanstack/react-query";
import { useMemo, useState, type ReactNode } from "react";
import { toHex } from "@lattice/model/internal/bytes";
import { hlcToMs } from "@lattice/model/internal/hlc";
import { lattice } from "../connection/lattice.ts";
import { useStoreStatus } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { CopyButton } from "../parts/copy-button.tsx";
import { Lead } from "../parts/lead.tsx";
import { Menu } from "../parts/menu.tsx";
import { Problem } from "../parts/notice.tsx";
import { Ago } from "../parts/time.tsx";
import { UserText } from "../parts/user-text.tsx";
import { countText } from "../text/numbers.ts";
import { DownloadButton } from "./download-button.tsx";
import type { Head, PutReply } from "./kv-messages.ts";
import type { OpenKey } from "./open-key.ts";
import { ReplaceDialog } from "./replace-dialog.tsx";
import { restoreBefore } from "./restore.ts";
import { useUndoable } from "./undo.ts";
import { useAuthorOf } from "./use-author-of.ts";
import { conditionOf } from "./value-draft.ts";
import { textOf } from "./value-kind.ts";

const HOLDERS_POLL_MS = 3_000;
const NAMED_COUNT_MAX = 3;

interface KeyLeadProps {
  readonly of: OpenKey;
  readonly head: Head;
  /** Undefined while the key has a draft. */
  readonly onEdit: ((text: string) => void) | undefined;
}

export function KeyLead({ of, head, onEdit }: KeyLeadProps): ReactNode {
  const { id, methods, key, heads, mayWrite } = of;
  const [isReplacing, setIsReplacing] = useState(false);
  const text = useMemo(() => textOf(head), [head]);
  const remove = useUndoable(
    of,
    "Deleted",
    async () => (await methods.call<PutReply>("Delete", { key, if: conditionOf(heads) })).hash,
  );
  const restore = useUndoable(of, "Restored", () => restoreBefore({ methods, key, hash: head.hash }));
  const isDeleted = head.value === undefined;
  return (
    <>
      <Lead note={<Holders id={id} head={head} />}>
        <UserText text={useAuthorOf(id)(head).name} /> {isDeleted ? "deleted" : "changed"} this{" "}
        <Ago ms={hlcToMs(head.timestamp)} />
      </Lead>
      {onEdit === undefined ? null : (
        <div className="value-actions">
          {mayWrite && isDeleted ? (
            <Button variant="primary" isBusy={restore.isPending} onClick={() => restore.mutate()}>
              Restore
            </Button>
          ) : null}
          {mayWrite && text !== undefined ? (
            <Button icon="edit" onClick={() => onEdit(text)}>
              Edit
            </Button>
          ) : null}
          <DownloadButton of={of} version={head} />
          {text === undefined ? null : <CopyButton text={text} what="the value" withText />}
          <Menu
            label="More actions for this key"
            items={
              mayWrite && !isDeleted
                ? [
                    { label: "Replace with a file…", onSelect: () => setIsReplacing(true) },
                    { label: "Delete", isDangerous: true, onSelect: () => remove.mutate() },
                  ]
                : []
            }
          />
        </div>
      )}
      <Problem
        what="Could not delete the key"
        error={remove.error}
        actions={<Button onClick={remove.reset}>Close</Button>}
      />
      <Problem what="Could not restore the key" error={isDeleted ? restore.error : null} />
      {isReplacing ? <ReplaceDialog of={of} onClose={() => setIsReplacing(false)} /> : null}
    </>
  );
}

/** Promises nothing while the node does not answer. */
function Holders({
  id,
  head: { hash, file, timestamp },
}: {
  readonly id: string;
  readonly head: Head;
}): ReactNode {
  const { data, isError } = useQuery({
    queryKey: ["holders", id, toHex(hash)],
    queryFn: ({ signal }) =>
      lattice.store.holders({ store: id, hash, timestamp, ...(file && { file }) }, { signal }),
    refetchInterval: HOLDERS_POLL_MS,
  });
  const status = useStoreStatus(id).data;
  const hasKeepers = status?.keeperCount !== undefined;
  // The space keeps the line, so that the buttons below do not move.
  if (data === undefined || isError) return "\u00a0";
  const { have, lack } = data;
  // A former member never gets its cut, so it still shows such a write, which must not seem to be on its way.
  if (status?.store?.outside === true && lack.length > 0)
    return "This device is no longer a member. If the others lacked this write then, it has no effect unless an admin keeps it";
  const count = have.length + lack.length;
  if (lack.length === 0 && hasKeepers) return "Every device and keeper has it";
  if (lack.length === 0)
    return count === 1
      ? "Only this device has it"
      : count === 2
        ? "Both devices have it"
        : `All ${countText(count)} devices have it`;
  return (
    <>
      {countText(have.length)} of {countText(count)} {hasKeepers ? "devices and keepers" : "devices"}{" "}
      {have.length === 1 ? "has" : "have"} it
      {lack.length > NAMED_COUNT_MAX
        ? null
        : lack.map((name, at) => (
            <span key={at}>
              {at === 0 ? "; not on " : ", "}
              <UserText text={name} clip />
            </span>
          ))}
    </>
  );
}
