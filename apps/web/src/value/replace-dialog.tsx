/** Replaces a value with a file of this device, if the key still has the versions that it had when the dialog opened. */
import { useEffect, useId, useRef, useState, type ReactNode } from "react";
import { upload } from "../keys/upload.ts";
import { Button } from "../parts/button.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { Problem } from "../parts/notice.tsx";
import { UserText } from "../parts/user-text.tsx";
import { bytesLine } from "../text/bytes-text.ts";
import { sizeText } from "../text/numbers.ts";
import type { OpenKey } from "./open-key.ts";
import { useUndoable } from "./undo.ts";
import { conditionOf } from "./value-draft.ts";

export function ReplaceDialog({
  of,
  onClose,
}: {
  readonly of: OpenKey;
  readonly onClose: () => void;
}): ReactNode {
  const { id, methods, key } = of;
  const inputId = useId();
  const [seen] = useState(of.heads);
  const [chosen, setChosen] = useState<File>();
  const [sentBytes, onProgress] = useState(0);
  const running = useRef<AbortController>(undefined);
  useEffect(() => () => running.current?.abort(), []);
  const replace = useUndoable(of, "Replaced", (blob: Blob) => {
    onProgress(0);
    running.current = new AbortController();
    const { signal } = running.current;
    return upload({ id, methods, key, blob, over: conditionOf(seen), signal, onProgress });
  });
  return (
    <Dialog title="Replace with a file" onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          if (chosen !== undefined && !replace.isPending) replace.mutate(chosen, { onSuccess: onClose });
        }}
      >
        <p>
          The file replaces{" "}
          <strong>
            <UserText text={bytesLine(key, 120)} />
          </strong>{" "}
          ({sizeText(seen[0]?.file?.size ?? seen[0]?.value?.length ?? 0)}) for all members. You can undo this
          {seen[0]?.file === undefined ? "" : " for seven days"}.
        </p>
        <div className="field">
          <label htmlFor={inputId}>File</label>
          <input
            id={inputId}
            className="value-file-input"
            type="file"
            required
            disabled={replace.isPending}
            onChange={({ target }) => {
              replace.reset();
              setChosen(target.files?.[0]);
            }}
          />
        </div>
        {replace.isPending ? (
          <progress className="value-progress" aria-label="Upload" max={chosen?.size} value={sentBytes} />
        ) : null}
        <Problem what="Could not store the file" error={replace.error} />
        <div className="form-end">
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" variant="primary" isBusy={replace.isPending}>
            Replace
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
