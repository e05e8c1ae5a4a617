/** Takes files that are dropped or chosen into the open folder. It asks before a file replaces a key. */
import { useMutation } from "@tanstack/react-query";
import { useRef, useState, type ComponentProps, type DragEvent, type ReactNode } from "react";
import type { StoreMethods } from "../data/store-methods.ts";
import { ConfirmDialog } from "../parts/confirm-dialog.tsx";
import { toastProblem } from "../parts/toast.ts";
import { UserText } from "../parts/user-text.tsx";
import { countOf } from "../text/numbers.ts";
import type { InspectReply } from "../value/kv-messages.ts";
import { conditionOf } from "../value/value-draft.ts";
import { keyLabel } from "./key-label.ts";
import { startUploads, type ChosenFile } from "./upload-queue.ts";

interface IntakeOptions {
  readonly id: string;
  readonly methods: StoreMethods;
  readonly prefix: Uint8Array;
  readonly isAllowed: boolean;
}

interface FileIntake {
  /** Opens the browser's dialog for files. */
  readonly choose: () => void;
  readonly dropTarget: ComponentProps<"div">;
  /** Belongs inside the drop target. */
  readonly parts: ReactNode;
}

type NamedFile = readonly [path: string, blob: Blob];

export function useFileIntake({ id, methods, prefix, isAllowed }: IntakeOptions): FileIntake {
  const input = useRef<HTMLInputElement>(null);
  const [isOver, setIsOver] = useState(false);
  const [taken, setTaken] = useState<readonly ChosenFile[]>([]);
  const { mutate: take } = useMutation({
    mutationFn: async (files: AsyncIterable<NamedFile> | Iterable<NamedFile>) => {
      const fresh: ChosenFile[] = [];
      const existing: ChosenFile[] = [];
      for await (const [path, blob] of files) {
        const key = Uint8Array.of(...prefix, ...new TextEncoder().encode(path));
        const { heads } = await methods.call<InspectReply>("Inspect", { key });
        if (heads[0]?.value === undefined) fresh.push({ key, blob });
        else existing.push({ key, blob, over: conditionOf(heads) });
      }
      startUploads({ id, methods }, fresh);
      setTaken((earlier) => [...earlier, ...existing]);
    },
    onError: (error) => toastProblem("Could not upload the files", error),
  });
  const dropTarget: ComponentProps<"div"> = {
    onDragOver: (event) => {
      if (!hasFiles(event)) return;
      // Otherwise, the browser would leave the page to show the file.
      event.preventDefault();
      event.dataTransfer.dropEffect = isAllowed ? "copy" : "none";
      setIsOver(isAllowed);
    },
    onDragLeave: ({ currentTarget, relatedTarget }) => {
      if (!currentTarget.contains(relatedTarget as Node | null)) setIsOver(false);
    },
    onDrop: (event) => {
      setIsOver(false);
      if (!hasFiles(event)) return;
      event.preventDefault();
      // The browser empties the list of items after the event.
      const dropped = [...event.dataTransfer.items].map(
        (item) => item.webkitGetAsEntry() ?? item.getAsFile(),
      );
      if (isAllowed) take(filesIn(dropped));
    },
  };
  const parts = isAllowed && (
    <>
      <input
        ref={input}
        type="file"
        multiple
        hidden
        onChange={({ target }) => {
          take([...(target.files ?? [])].map((file) => [file.name, file] as const));
          target.value = "";
        }}
      />
      {isOver ? (
        <p className="keys-drop">
          <span>
            Drop to upload into {prefix.length === 0 ? "this store" : <UserText text={keyLabel(prefix)} />}
          </span>
        </p>
      ) : null}
      {taken.length === 0 ? null : (
        <ReplaceDialog
          files={taken}
          onReplace={() => startUploads({ id, methods }, taken)}
          onClose={() => setTaken([])}
        />
      )}
    </>
  );
  return { choose: () => input.current?.click(), dropTarget, parts };
}

interface ReplaceDialogProps {
  readonly files: readonly ChosenFile[];
  readonly onReplace: () => void;
  readonly onClose: () => void;
}

const NAMED_COUNT_MAX = 8;

function ReplaceDialog({ files, onReplace, onClose }: ReplaceDialogProps): ReactNode {
  const isOne = files.length === 1;
  return (
    <ConfirmDialog
      title={isOne ? "Replace this key?" : `Replace ${countOf(files.length, "key")}?`}
      verb="Replace"
      onConfirm={async () => onReplace()}
      onClose={onClose}
    >
      <ul>
        {files.slice(0, NAMED_COUNT_MAX).map(({ key }, at) => (
          <li key={at}>
            <strong>
              <UserText text={keyLabel(key)} />
            </strong>
          </li>
        ))}
        {files.length > NAMED_COUNT_MAX ? (
          <li>and {countOf(files.length - NAMED_COUNT_MAX, "other")}</li>
        ) : null}
      </ul>
      <p>
        {isOne ? "This key already exists" : "These keys already exist"}. You can undo the change afterwards.
      </p>
    </ConfirmDialog>
  );
}

/** Dialogs are outside the target, but React passes their events on to it. */
function hasFiles({ dataTransfer, currentTarget, target }: DragEvent): boolean {
  return dataTransfer.types.includes("Files") && currentTarget.contains(target as Node);
}

async function* filesIn(items: readonly (FileSystemEntry | File | null)[]): AsyncIterable<NamedFile> {
  for (const item of items) {
    if (item === null) continue;
    if (item instanceof File) yield [item.name, item];
    else if (item.isFile) {
      const file = await new Promise<File>((resolve, reject) =>
        (item as FileSystemFileEntry).file(resolve, reject),
      );
      yield [item.fullPath.slice(1), file];
    } else {
      const reader = (item as FileSystemDirectoryEntry).createReader();
      const read = () =>
        new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject));
      for (let entries = await read(); entries.length > 0; entries = await read()) yield* filesIn(entries);
    }
  }
}
