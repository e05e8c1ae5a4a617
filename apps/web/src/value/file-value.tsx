/** Shows a value that is a file, and stores a file of this computer as a value. The browser streams both. */
import { useMutation } from "@tanstack/react-query";
import { useId, useRef, type ReactNode } from "react";
import { fileTooLarge, uploadFile } from "@lattice/rpc/files";
import { CHUNK_BYTES, FILE_BYTES_MAX, INLINE_BYTES_MAX } from "@lattice/model/file-ref";
import { lattice } from "../connection/lattice.ts";
import { keys } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import type { StoreMethods } from "../data/store-methods.ts";
import { Problem } from "../parts/notice.tsx";
import { bytesLine } from "../text/bytes-text.ts";
import { toHex } from "../text/hex.ts";
import { fileText } from "./file-text.ts";
import type { FileRef, Head } from "./kv-messages.ts";
import { conditionOf } from "./value-draft.ts";

interface KeyProps {
  readonly id: string;
  readonly entryKey: Uint8Array;
}

export function FileValue(
  props: KeyProps & { readonly file: FileRef; readonly version: Uint8Array },
): ReactNode {
  const { id, entryKey, file, version } = props;
  const path = Array.from(entryKey, (byte) => `%${byte.toString(16).padStart(2, "0")}`).join("");
  // The browser reports a failed download without the node's reason, so the first byte is read before it.
  const check = useMutation({
    mutationFn: async () => {
      for await (const _ of lattice.store.readFile({ store: id, file, length: 1n }));
      const link = document.createElement("a");
      link.href = `/stores/${id}/keys/${path}?version=${toHex(version)}`;
      link.download = bytesLine(entryKey).split("/").at(-1)!;
      link.click();
    },
  });
  return (
    <section className="file-value" aria-label={`File ${toHex(version).slice(0, 8)}`}>
      <p>
        <span className="mono">{fileText(file)}</span>{" "}
        <button type="button" className="button" disabled={check.isPending} onClick={() => check.mutate()}>
          Download
        </button>
      </p>
      <Problem what="Could not download the file" error={check.error} />
    </section>
  );
}

/** Writes only if the key still has the values that the user has seen. */
export function FileUpload(
  props: KeyProps & { readonly methods: StoreMethods; readonly heads: readonly Head[] },
): ReactNode {
  const { id, entryKey, methods, heads } = props;
  const inputId = useId();
  // The heads are noted at the click, because the user cannot see later changes behind the file dialog. A dropped file
  // has no click.
  const headsAtClick = useRef<readonly Head[]>(undefined);
  const put = useMutation({
    mutationFn: async (chosen: Blob) => {
      const seen = conditionOf(headsAtClick.current ?? heads);
      headsAtClick.current = undefined;
      const content =
        chosen.size <= INLINE_BYTES_MAX
          ? { value: new Uint8Array(await chosen.arrayBuffer()) }
          : { file: await uploadFile(lattice, { store: id, content: partsOf(chosen) }) };
      await methods.call("Put", { key: entryKey, ...content, if: seen });
    },
    onSettled: () => queryClient.invalidateQueries({ queryKey: keys.store(id) }),
  });
  return (
    <div className="field">
      <label htmlFor={inputId}>{put.isPending ? "Storing the file…" : "Replace with a file"}</label>
      <input
        id={inputId}
        type="file"
        disabled={put.isPending}
        onClick={() => void (headsAtClick.current = heads)}
        onChange={({ target }) => {
          const chosen = target.files?.[0];
          if (chosen !== undefined) put.mutate(chosen, { onSettled: () => void (target.value = "") });
        }}
      />
      <Problem what="Could not store the file" error={put.error} />
    </div>
  );
}

async function* partsOf(blob: Blob): AsyncIterable<Uint8Array> {
  if (blob.size > FILE_BYTES_MAX) throw fileTooLarge();
  for (let at = 0; at < blob.size; at += CHUNK_BYTES)
    yield new Uint8Array(await blob.slice(at, at + CHUNK_BYTES).arrayBuffer());
}
