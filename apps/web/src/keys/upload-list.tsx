/** The uploads into a store that are running, waiting or have failed. */
import type { ReactNode } from "react";
import { Button } from "../parts/button.tsx";
import { Problem } from "../parts/notice.tsx";
import { UserText } from "../parts/user-text.tsx";
import { countOf, sizeText } from "../text/numbers.ts";
import { keyLabel } from "./key-label.ts";
import { dropUploads, startUploads, useUploads } from "./upload-queue.ts";

export function UploadList({ id }: { readonly id: string }): ReactNode {
  const uploads = useUploads().filter((upload) => upload.id === id);
  const failed = uploads.filter(({ error }) => error !== undefined);
  const open = uploads.filter(({ error }) => error === undefined);
  const [first] = open;
  const [failure] = failed;
  const retry = (): void => {
    dropUploads(failed);
    startUploads(
      failure!,
      failed.map(({ key, blob, over }) => ({ key, blob, over })),
    );
  };
  return (
    <>
      {failure && (
        <Problem
          what={`Could not upload ${keyLabel(failure.key)}${failed.length > 1 ? ` and ${countOf(failed.length - 1, "other file")}` : ""}`}
          error={failure.error}
          isLasting
          onRetry={retry}
          actions={<Button onClick={() => dropUploads(failed)}>Dismiss</Button>}
        />
      )}
      {first && (
        <ul className="rows" aria-label="Uploads">
          <li className="row keys-upload">
            <span className="row-main">
              <UserText text={keyLabel(first.key)} />
              <progress aria-label="Upload" max={first.blob.size} value={first.storedBytes} />
              <span className="muted">
                {sizeText(first.storedBytes)} of {sizeText(first.blob.size)}
                {open.length > 1 && `, then ${countOf(open.length - 1, "more file")}`}
              </span>
            </span>
            <Button onClick={() => dropUploads(open)}>{open.length > 1 ? "Cancel all" : "Cancel"}</Button>
          </li>
        </ul>
      )}
    </>
  );
}
