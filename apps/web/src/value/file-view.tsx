/** Shows a stored file: an image in full, the start of a text, or else a card. */
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { Problem } from "../parts/notice.tsx";
import { sizeText } from "../text/numbers.ts";
import type { FileRef } from "./kv-messages.ts";
import { kindOf } from "./value-kind.ts";
import { FileCard, TextView, ValueView } from "./value-view.tsx";

const START_BYTES = 16 << 10;
const IMAGE_BYTES_MAX = 32 << 20;

interface FileViewProps {
  readonly id: string;
  readonly file: FileRef;
  readonly name: string;
}

export function FileView({ id, file, name }: FileViewProps): ReactNode {
  const { data, error, refetch } = useQuery({
    queryKey: ["file", id, toHex(file.hash)],
    queryFn: async ({ signal }) => {
      const read = async (length: number): Promise<Uint8Array> => {
        const parts: Uint8Array<ArrayBuffer>[] = [];
        for await (const part of lattice.store.readFile(
          { store: id, file, length: BigInt(length) },
          { signal },
        ))
          parts.push(part.data as Uint8Array<ArrayBuffer>);
        return new Uint8Array(await new Blob(parts).arrayBuffer());
      };
      const size = Number(file.size);
      const found = kindOf(await read(Math.min(size, START_BYTES)), { isStart: size > START_BYTES });
      return {
        found,
        image: found.kind === "image" && size <= IMAGE_BYTES_MAX ? await read(size) : undefined,
      };
    },
    // The content of a file never changes, and images take much memory.
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 10_000,
  });
  if (data === undefined) {
    return (
      <>
        <FileCard label="File" size={file.size}>
          {error === null ? <span data-loading="">Loading the preview…</span> : undefined}
        </FileCard>
        <Problem what="Could not load the preview" error={error} onRetry={() => void refetch()} />
      </>
    );
  }
  const { found, image } = data;
  if (image !== undefined) return <ValueView bytes={image} name={name} />;
  if (found.kind !== "text") {
    return (
      <FileCard label={found.label} size={file.size}>
        {found.kind === "image" ? "It is too large for a preview." : "Download it to open it."}
      </FileCard>
    );
  }
  return (
    <>
      <TextView text={found.text} name={name} />
      {file.size > START_BYTES ? (
        <p className="value-note muted">This is the start of a text file of {sizeText(file.size)}.</p>
      ) : null}
    </>
  );
}
