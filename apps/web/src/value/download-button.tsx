import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { download } from "../keys/download.ts";
import { Button } from "../parts/button.tsx";
import { toastProblem } from "../parts/toast.ts";
import type { Head } from "./kv-messages.ts";
import type { OpenKey } from "./open-key.ts";

interface DownloadButtonProps {
  readonly of: Pick<OpenKey, "id" | "key">;
  readonly version: Head;
}

/** Shows nothing for a deletion. */
export function DownloadButton({ of, version }: DownloadButtonProps): ReactNode {
  const { mutate, isPending } = useMutation({
    mutationFn: () => download(of.id, { ...version, key: of.key }),
    onError: (error) => toastProblem("Could not download the file", error),
  });
  if (version.value === undefined) return null;
  return (
    <Button icon="download" isBusy={isPending} onClick={() => mutate()}>
      Download
    </Button>
  );
}
