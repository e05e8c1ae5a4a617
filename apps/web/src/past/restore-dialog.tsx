/** Shows what restoring a folder or a store would change, and does it on request. */
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { keyLabel } from "../keys/key-label.ts";
import { ConfirmDialog } from "../parts/confirm-dialog.tsx";
import { Loading } from "../parts/loading.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { Time } from "../parts/time.tsx";
import { toast } from "../parts/toast.ts";
import { UserText } from "../parts/user-text.tsx";
import { countOf, countText } from "../text/numbers.ts";
import { showTime } from "./at-param.ts";
import "./past.css";

type Reply = daemon.RestoreStoreReply;

const LABELS: Readonly<Record<string, string>> = {
  added: "Bring back",
  changed: "Change",
  deleted: "Delete",
};

interface RestoreDialogProps {
  readonly id: string;
  readonly atMs: number;
  /** Empty for all keys. */
  readonly prefix: Uint8Array;
  readonly onClose: () => void;
}

export function RestoreDialog({ id, atMs, prefix, onClose }: RestoreDialogProps): ReactNode {
  const request = { store: id, atMs: BigInt(atMs), prefix };
  const {
    data: plan,
    error,
    refetch,
  } = useQuery({
    queryKey: ["restore", id, atMs, toHex(prefix)],
    queryFn: ({ signal }) => lattice.store.restore({ ...request, dryRun: true }, { signal }),
    // An old preview must never show.
    gcTime: 0,
  });
  const restore = async (): Promise<void> => {
    const reply = await lattice.store.restore(request);
    const undo = (): Promise<Reply> => lattice.store.restore({ ...request, atMs: reply.undoMs });
    toast({ text: doneText(reply), action: reply.undoMs === 0n ? undefined : { label: "Undo", run: undo } });
    showTime(undefined);
  };
  const changeCount = plan === undefined ? 0 : changeCountOf(plan);
  return (
    <ConfirmDialog
      title={prefix.length === 0 ? "Restore all keys" : `Restore ${keyLabel(prefix)}`}
      verb={changeCount === 0 ? "Restore" : `Restore ${countOf(changeCount, "key")}`}
      isDangerous={plan !== undefined && plan.deletedCount > 0}
      isReady={changeCount > 0}
      onConfirm={restore}
      onClose={onClose}
    >
      <p>
        The keys get the values that they had on <Time ms={atMs} />, for all members. Today’s values stay in
        the history.
      </p>
      <Problem what="Could not compare" error={error} onRetry={() => void refetch()} />
      {plan === undefined ? error === null && <Loading what="the changes" /> : <Preview plan={plan} />}
    </ConfirmDialog>
  );
}

function Preview({ plan }: { readonly plan: Reply }): ReactNode {
  const { changes, missingFiles, missingFileCount } = plan;
  const moreCount = changeCountOf(plan) + missingFileCount - changes.length - missingFiles.length;
  const rows = [
    ...missingFiles.map((subject) => ({ subject, label: "Skip", note: "File not available" })),
    ...changes.map(({ subject, action, hadConflict }) => ({
      subject,
      label: LABELS[action] ?? action,
      note: hadConflict ? "Had a conflict" : "",
    })),
  ];
  return (
    <>
      <p role="status">{planText(plan)}</p>
      {missingFileCount === 0 ? null : (
        <Notice kind="warning">
          {countOf(missingFileCount, "file")} cannot be restored, because no device that is online has the
          content.
        </Notice>
      )}
      {rows.length === 0 ? null : (
        <ul className="restore-changes" aria-label="Changes" tabIndex={0}>
          {rows.map(({ subject, label, note }) => (
            <li key={toHex(subject)}>
              <span className="muted">{label}</span>
              <span>
                <UserText text={keyLabel(subject)} />{" "}
                {note && <span className="badge badge-warn">{note}</span>}
              </span>
            </li>
          ))}
          {moreCount === 0 ? null : <li className="muted">{countText(moreCount)} more</li>}
        </ul>
      )}
    </>
  );
}

function planText({ addedCount, changedCount, deletedCount, unchangedCount }: Reply): string {
  const parts = Object.entries({ "brings back": addedCount, changes: changedCount, deletes: deletedCount })
    .filter(([, count]) => count > 0)
    .map(([verb, count]) => `${verb} ${countOf(count, "key")}`);
  const same = unchangedCount === 0 ? "" : ` ${countOf(unchangedCount, "key is", "keys are")} the same.`;
  return parts.length === 0
    ? `There is nothing to restore.${same}`
    : `This ${new Intl.ListFormat("en").format(parts)}.${same}`;
}

function doneText(reply: Reply): string {
  const skipped =
    reply.missingFileCount === 0 ? "" : `, and skipped ${countOf(reply.missingFileCount, "file")}`;
  return `Restored ${countOf(changeCountOf(reply), "key")}${skipped}`;
}

function changeCountOf({ addedCount, changedCount, deletedCount }: Reply): number {
  return addedCount + changedCount + deletedCount;
}
