import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { lattice } from "../connection/lattice.ts";
import { Button } from "../parts/button.tsx";
import { toastProblem } from "../parts/toast.ts";
import { UserText } from "../parts/user-text.tsx";
import { sizeText } from "../text/numbers.ts";
import type { FileField } from "./row-messages.ts";

interface FieldValueProps {
  readonly store: string;
  readonly value: unknown;
  readonly file: FileField | undefined;
  readonly clip?: boolean;
}

export function FieldValue({ store, value, file, clip }: FieldValueProps): ReactNode {
  if (file !== undefined) return <FileButton store={store} file={file} />;
  if (value === undefined) return <span className="muted">–</span>;
  return (
    <UserText
      text={typeof value === "string" ? value.replace(/\s+/g, " ") : JSON.stringify(value)}
      clip={clip}
    />
  );
}

function FileButton({ store, file }: { readonly store: string; readonly file: FileField }): ReactNode {
  const download = useMutation({
    mutationFn: () => saveFile(store, file),
    onError: (error) => toastProblem(`Could not download ${file.name}`, error),
  });
  return (
    <Button variant="quiet" icon="download" isBusy={download.isPending} onClick={() => download.mutate()}>
      <UserText text={file.name || file.field} clip /> {sizeText(file.size)}
    </Button>
  );
}

/** Browsers may read a blob for a while after the click. */
const BLOB_LIFE_MS = 60_000;

async function saveFile(store: string, file: FileField): Promise<void> {
  const parts: Blob[] = [];
  for await (const { data } of lattice.store.readFile({ store, file: { size: file.size, hash: file.hash } }))
    parts.push(new Blob([data.slice()]));
  // The type that a member gave the file is not used, so no browser runs it.
  const href = URL.createObjectURL(new Blob(parts, { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: file.name || file.field }).click();
  setTimeout(() => URL.revokeObjectURL(href), BLOB_LIFE_MS);
}
