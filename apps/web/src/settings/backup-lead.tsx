/** Says when a store was last backed up, and downloads a backup. */
import { skipToken, useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { reloadStores, useStores, useStoreStatus } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import { Button } from "../parts/button.tsx";
import { Lead } from "../parts/lead.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { Ago } from "../parts/time.tsx";
import { UserText } from "../parts/user-text.tsx";
import { storeTitle } from "../stores/store-tree.ts";
import { sizeText } from "../text/numbers.ts";
import { timeText } from "../text/times.ts";
import { downloadBackup, type BackupStatus } from "./download-backup.ts";
import { RestoreNote } from "./restore-note.tsx";

/** Leaves room for the date in a file name of 255 bytes. */
const NAME_LENGTH_MAX = 50;

interface Download extends BackupStatus {
  readonly error?: unknown;
}

export function BackupLead({ store }: { readonly store: daemon.Store }): ReactNode {
  const { data: status, isPending } = useStoreStatus(toHex(store.id));
  const root = rootOf(store, useStores().data ?? []);
  // A download goes on while another view is open, so the cache keeps its state.
  const { data: download } = useQuery<Download>({ queryKey: downloadKey(root), queryFn: skipToken });
  const isBusy = download !== undefined && ["preparing", "ready", "sending"].includes(download.state);
  const lastMs = status && Number(status.lastBackupMs);
  const form = store.encrypted === true ? "encrypted" : "unencrypted";
  const isDestroyed = store.status === "destroyed";
  if (isDestroyed && root !== store)
    return <Lead>Backups leave out this store, because it is destroyed</Lead>;
  return (
    <div className="stack">
      <Lead
        tone={lastMs === 0 ? "warning" : "plain"}
        note={
          isDestroyed ? (
            `One ${form} file. It leaves out destroyed child stores.`
          ) : root === store ? (
            `One ${form} file with the data, its history, the members, the current files and all child stores.`
          ) : (
            <>
              A child store is restored with its parent, so the backup holds all of{" "}
              <UserText text={storeTitle(root)} />. It is {form}.
            </>
          )
        }
        actions={
          <Button variant="primary" icon="download" isBusy={isBusy} onClick={() => void start(root, false)}>
            Download a backup
          </Button>
        }
      >
        Last backup:{" "}
        {lastMs ? <Ago ms={lastMs} isPast /> : lastMs === 0 ? "never" : isPending ? "…" : "unknown"}
      </Lead>
      {download && <Outcome download={download} onAccept={() => void start(root, true)} />}
      <RestoreNote root={root} />
    </div>
  );
}

function Outcome({
  download,
  onAccept,
}: {
  readonly download: Download;
  readonly onAccept: () => void;
}): ReactNode {
  const { state, bytes, missing, error } = download;
  if (state === "failed") return <Problem what="The backup failed" error={error} isLasting />;
  if (state !== "done" && state !== "incomplete")
    return (
      <Notice kind="note">
        {state === "sending" ? (
          <>
            Downloading the backup… <span aria-live="off">{sizeText(bytes)}</span>
          </>
        ) : (
          "Preparing the backup…"
        )}
      </Notice>
    );
  if (missing.length === 0)
    return (
      <Notice kind="success">
        Sent the whole backup to your browser ({sizeText(bytes)}). Keep it on another disk.
      </Notice>
    );
  return (
    <Notice
      kind="warning"
      actions={state === "done" ? undefined : <Button onClick={onAccept}>Download anyway</Button>}
    >
      <strong>
        {state === "done"
          ? "The file is incomplete, so it does not count as a backup."
          : "Nothing was downloaded, because the backup would be incomplete."}
      </strong>
      <ul className="plain-list">
        {missing.map((text) => (
          <li key={text}>
            It lacks <UserText text={text} />.
          </li>
        ))}
      </ul>
      Try again when this device has all child stores, and a member with the rest is online.
    </Notice>
  );
}

/** Never rejects. */
async function start(root: daemon.Store, acceptIncomplete: boolean): Promise<void> {
  const show = (download: Download): void => void queryClient.setQueryData(downloadKey(root), download);
  const title = storeTitle(root).replace(/[^\p{L}\p{M}\p{N}_-]+/gu, "-");
  const name = `${Array.from(title).slice(0, NAME_LENGTH_MAX).join("")}-${timeText(Date.now()).slice(0, 10)}`;
  show({ state: "preparing", bytes: 0, missing: [] });
  try {
    await downloadBackup({ store: toHex(root.id), name, acceptIncomplete, onStatus: show });
    await reloadStores();
  } catch (error) {
    show({ state: "failed", bytes: 0, missing: [], error });
  }
}

function downloadKey({ id }: daemon.Store): readonly string[] {
  return ["backup", toHex(id)];
}

function rootOf(store: daemon.Store, stores: readonly daemon.Store[]): daemon.Store {
  const parent = stores.find(({ id }) => toHex(id) === toHex(store.parentId));
  return parent === undefined ? store : rootOf(parent, stores);
}
