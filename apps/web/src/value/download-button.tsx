import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { problemText } from "../connection/call-problem.ts";
import { lattice } from "../connection/lattice.ts";
import { Button } from "../parts/button.tsx";
import { toast } from "../parts/toast.ts";
import { bytesLine } from "../text/bytes-text.ts";
import { toHex } from "../text/hex.ts";
import type { Head } from "./kv-messages.ts";
import type { OpenKey } from "./open-key.ts";

/** A browser may start to read a download some time after the click. */
const URL_KEPT_MS = 60_000;

interface DownloadProps {
  readonly of: OpenKey;
  readonly version: Head;
}

export function DownloadButton(props: DownloadProps): ReactNode {
  const { mutate, isPending } = useMutation({
    mutationFn: async () => {
      const link = document.createElement("a");
      link.href = await addressOf(props);
      link.download = bytesLine(props.of.key, Infinity).split("/").at(-1) || "value";
      link.click();
    },
    onError: (error) => toast({ text: `Could not download the file: ${problemText(error)}` }),
  });
  if (props.version.value === undefined) return null;
  return (
    <Button icon="download" isBusy={isPending} onClick={() => mutate()}>
      Download
    </Button>
  );
}

async function addressOf({
  of: { id, key },
  version: { value, file, hash },
}: DownloadProps): Promise<string> {
  if (file === undefined) {
    // A browser never shows or runs this type.
    const url = URL.createObjectURL(
      new Blob([value as Uint8Array<ArrayBuffer>], { type: "application/octet-stream" }),
    );
    setTimeout(() => URL.revokeObjectURL(url), URL_KEPT_MS);
    return url;
  }
  // The browser reports a failed download without the node's reason, so the first byte is read before it.
  for await (const _ of lattice.store.readFile({ store: id, file, length: 1n }));
  return `/stores/${id}/keys/${toHex(key).replace(/../g, "%$&")}?version=${toHex(hash)}`;
}
