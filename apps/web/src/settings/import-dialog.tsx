/** Restores a backup, or imports CSV or JSON Lines. It checks the whole file and says what it would change before it writes. */
import { useMutation } from "@tanstack/react-query";
import { Suspense, useEffect, useId, useRef, useState, type ReactNode } from "react";
import { sha256 } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { Imported } from "@lattice/rpc/backup";
import { toHex } from "@lattice/model/internal/bytes";
import { isOtherDevice } from "../connection/other-device.ts";
import { reloadStores, useNodeStatus, useStores } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { lazyView } from "../parts/lazy-view.ts";
import { Notice, Problem } from "../parts/notice.tsx";
import { Time } from "../parts/time.tsx";
import { closeToast, toast, useToast } from "../parts/toast.ts";
import { UserText } from "../parts/user-text.tsx";
import { PhraseField } from "../people/phrase-field.tsx";
import { navigate } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { storeTitle } from "../stores/store-tree.ts";
import { countOf } from "../text/numbers.ts";
import { sentence } from "../text/sentence.ts";
import { checkBackup, importBackup, isBackup, type Reading } from "./import-file.ts";
import "./settings.css";

const PlainImport = lazyView(() => import("./plain-import/plain-import.tsx"), "PlainImport");

const STOPPED = "The import stopped, and a part may be imported. Import the file again to complete it.";

export interface ImportDialogProps {
  /** Without a store, it takes only backups. */
  readonly store?: daemon.Store | undefined;
  readonly onClose: () => void;
}

interface Checked {
  readonly file: File;
  /** Undefined if the file is not a backup. */
  readonly header: daemon.ExportHeader | undefined;
}

export function ImportDialog({ store, onClose }: ImportDialogProps): ReactNode {
  const fieldId = useId();
  const [share, setShare] = useState(0);
  const [phrase, setPhrase] = useState("");
  const running = useRef<AbortController>(undefined);
  useEffect(() => () => running.current?.abort(), []);
  const begin = (): Reading => {
    running.current?.abort();
    running.current = new AbortController();
    return { signal: running.current.signal, onProgress: setShare };
  };
  const check = useMutation({ mutationFn: (file: File) => checkFile(file, store, begin()) });
  const backup = useBackup(check.data?.header);
  const plainFile = backup === undefined ? check.data?.file : undefined;
  const [isPlainBusy, setPlainBusy] = useState(false);
  // The import changes what this device has, and the form must not change while it runs or after it has failed.
  const [hasAsked, setHasAsked] = useState(false);
  const asksPhrase = (hasAsked || backup?.needsPhrase === true) && !isOtherDevice();
  const notice = useToast();
  const write = useMutation({
    // The cache must not keep the phrase after the dialog closes.
    gcTime: 0,
    mutationFn: async ({ file }: Checked): Promise<Imported> => {
      setHasAsked(asksPhrase);
      const restoring = { phrase: asksPhrase ? phrase.trim() : "", isNew: backup?.isNew === true };
      return await importBackup(file, { ...begin(), ...restoring });
    },
    onError: () => {
      if (running.current?.signal.aborted === true) toast({ text: STOPPED });
    },
    onSuccess: () => {
      if (notice?.text === STOPPED) closeToast(notice.id);
    },
    onSettled: reloadStores,
  });
  const choose = (file: File | undefined): void => {
    write.reset();
    setHasAsked(false);
    if (file === undefined) check.reset();
    else check.mutate(file);
  };
  const submit = (): void => {
    if (check.data !== undefined && !write.isPending) write.mutate(check.data);
  };
  const title = store === undefined ? "Restore a backup" : "Import";
  if (write.data !== undefined)
    return (
      <Dialog title={title} onClose={onClose}>
        <Restored imported={write.data} onNext={() => choose(undefined)} onClose={onClose} />
      </Dialog>
    );
  return (
    <Dialog title={title} onClose={onClose}>
      <div className="stack">
        <div className="field">
          <label htmlFor={fieldId}>File</label>
          <input
            id={fieldId}
            className="import-file"
            type="file"
            aria-describedby={`${fieldId}-help`}
            disabled={write.isPending || isPlainBusy}
            onChange={(event) => choose(event.target.files?.[0])}
          />
          <p className="field-help" id={`${fieldId}-help`}>
            {store === undefined ? "A backup (.lattice)." : "A backup (.lattice), CSV or JSON Lines."}
          </p>
        </div>
        {backup && <BackupSummary backup={backup} store={store} />}
        {backup?.needsPhrase === true && isOtherDevice() ? (
          <Notice kind="warning">
            Another device made this backup. To enter its recovery phrase, open the page on the node’s own
            machine.
          </Notice>
        ) : null}
        {asksPhrase ? (
          <div>
            <p>
              Enter your recovery phrase to make this device yours. Without it, a device that is not a member
              cannot write to the store, and an encrypted store stays locked.
            </p>
            <PhraseField value={phrase} onChange={setPhrase} onEnter={submit} readOnly={write.isPending} />
          </div>
        ) : null}
        {check.isPending || write.isPending ? (
          <label className="field">
            {check.isPending ? "Checking the file…" : "Importing…"}
            <progress className="import-progress" value={share} />
          </label>
        ) : null}
        <Problem what="Cannot import this file" error={check.error} />
        <Problem what="The import stopped" error={write.error} isLasting />
        {plainFile && store ? (
          <Suspense>
            <PlainImport
              key={check.submittedAt}
              file={plainFile}
              store={store}
              onBusy={setPlainBusy}
              onClose={onClose}
            />
          </Suspense>
        ) : (
          <div className="form-end">
            <Button onClick={onClose}>Cancel</Button>
            <Button
              variant="primary"
              disabled={check.data === undefined}
              isBusy={write.isPending}
              onClick={submit}
            >
              Import
            </Button>
          </div>
        )}
      </div>
    </Dialog>
  );
}

async function checkFile(file: File, store: daemon.Store | undefined, reading: Reading): Promise<Checked> {
  const isPlain = store !== undefined && !(await isBackup(file));
  return { file, header: isPlain ? undefined : await checkBackup(file, reading) };
}

interface Backup {
  readonly header: daemon.ExportHeader;
  /** The hashes of the geneses of its stores. */
  readonly hashes: readonly string[];
  /** This device's copy of the first store. */
  readonly copy: daemon.Store | undefined;
  readonly isNew: boolean;
  readonly needsPhrase: boolean;
}

/** Compares a backup with what this device has. */
function useBackup(header: daemon.ExportHeader | undefined): Backup | undefined {
  const known = useStores().data;
  const self = useNodeStatus().data?.publicKey;
  if (header === undefined) return undefined;
  const hashes = header.stores.map(({ genesis }) => toHex(sha256(genesis)));
  const copy = known?.find(({ genesisHash }) => toHex(genesisHash) === hashes[0]);
  const isNew = known !== undefined && copy === undefined;
  const isForeign = self !== undefined && toHex(self) !== toHex(header.exporter);
  return { header, hashes, copy, isNew, needsPhrase: (isNew && isForeign) || copy?.locked === true };
}

interface BackupSummaryProps {
  readonly backup: Backup;
  readonly store: daemon.Store | undefined;
}

function BackupSummary({ backup: { header, hashes, copy }, store }: BackupSummaryProps): ReactNode {
  const { stores, createdMs, missing } = header;
  // The file of a team shows no names, so the store with its data looks like any child store.
  const name = stores[0]!.name || copy?.name || "a team or an unnamed store";
  const childCount = stores[0]!.name === "" ? 0 : stores.length - 1;
  const isOfAnother = store !== undefined && !hashes.includes(toHex(store.genesisHash));
  return (
    <>
      <p role="status">
        This is an intact backup of{" "}
        <strong>
          <UserText text={name} />
        </strong>
        {childCount > 0 ? ` and ${countOf(childCount, "child store")}` : ""}, from{" "}
        <Time ms={Number(createdMs)} />. An import adds what this device lacks. It does not undo later writes.
      </p>
      {isOfAnother ? (
        <Notice kind="note">
          It is a backup of another store, so <UserText text={storeTitle(store)} /> stays as it is.
        </Notice>
      ) : null}
      {missing.map((text) => (
        <Notice key={text} kind="warning">
          It lacks <UserText text={text} />.
        </Notice>
      ))}
    </>
  );
}

function Restored({
  imported,
  onNext,
  onClose,
}: {
  readonly imported: Imported;
  readonly onNext: () => void;
  readonly onClose: () => void;
}): ReactNode {
  const { store, newCount, warnings } = imported;
  const isAccount = store.ofAccount === true;
  const open = (): void => {
    onClose();
    navigate(isAccount ? "/" : storePath(toHex(store.id)));
  };
  return (
    <div className="stack">
      {store.locked === true ? (
        <Notice kind="warning">The store is on this device, but it is locked. Open it to unlock it.</Notice>
      ) : (
        <>
          <Notice kind="success">
            Imported the backup of {isAccount ? "your account" : <UserText text={storeTitle(store)} />}:{" "}
            {newCount === 0 ? "this device had all of its writes" : countOf(newCount, "new write")}.
            {isAccount && " Each team has a file of its own: restore those that are still missing."}
          </Notice>
          {warnings.map((text) => (
            <Notice key={text} kind="warning">
              <UserText text={sentence(text)} />
            </Notice>
          ))}
        </>
      )}
      <div className="form-end">
        <Button onClick={onNext}>Restore another file</Button>
        <Button variant="primary" autoFocus onClick={open}>
          {isAccount ? "Done" : "Open the store"}
        </Button>
      </div>
    </div>
  );
}
