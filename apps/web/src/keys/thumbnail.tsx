/** A small picture of an image. The browser only decodes pixels, so nothing in the file can run. */
import { useEffect, useEffectEvent, useRef, type ReactNode } from "react";
import { downloadFile } from "@lattice/rpc/files";
import { equalBytes, toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { keys } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import type { StoreMethods } from "../data/store-methods.ts";
import type { StoreKey } from "./key-source.ts";

const SIDE_PX = 64;
const IMAGE_BYTES_MAX = 8 << 20;
const IMAGE_NAME = /\.(png|jpe?g|gif|webp|avif)$/i;

/** Images load one at a time, because browsers allow few connections and a decoded photo is large. */
let loading = Promise.resolve();

interface ThumbnailProps {
  readonly id: string;
  readonly methods: StoreMethods;
  readonly row: StoreKey;
}

/** Loads the image when its row becomes visible. It needs a new React key for another version. */
export function Thumbnail(props: ThumbnailProps): ReactNode {
  const { key, file, binary, size } = props.row;
  const canvas = useRef<HTMLCanvasElement>(null);
  const load = useEffectEvent((element: HTMLCanvasElement, signal: AbortSignal) =>
    draw(props, element, signal),
  );
  useEffect(() => {
    const element = canvas.current;
    if (element === null) return undefined;
    const stopping = new AbortController();
    const observer = new IntersectionObserver((entries) => {
      if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
      observer.disconnect();
      // If the image cannot be read, the icon stays. The key's own view says why.
      loading = loading.then(() => load(element, stopping.signal)).catch(() => undefined);
    });
    observer.observe(element);
    return () => {
      observer.disconnect();
      stopping.abort();
    };
  }, []);
  const isImage = (file !== undefined || binary) && IMAGE_NAME.test(new TextDecoder().decode(key));
  if (!isImage || size > IMAGE_BYTES_MAX) return null;
  return <canvas ref={canvas} width={SIDE_PX} height={SIDE_PX} aria-hidden="true" />;
}

async function draw(props: ThumbnailProps, canvas: HTMLCanvasElement, signal: AbortSignal): Promise<void> {
  signal.throwIfAborted();
  const parts = await contentOf(props, signal);
  if (parts === undefined) return;
  const image = await createImageBitmap(new Blob(parts as BlobPart[]));
  const side = Math.min(image.width, image.height);
  const context = canvas.getContext("2d")!;
  context.imageSmoothingQuality = "high";
  // The icon below must not show through a transparent image.
  context.fillStyle = "white";
  context.fillRect(0, 0, SIDE_PX, SIDE_PX);
  context.drawImage(
    image,
    (image.width - side) / 2,
    (image.height - side) / 2,
    side,
    side,
    0,
    0,
    SIDE_PX,
    SIDE_PX,
  );
  image.close();
}

/** Undefined if the file is not on this node, because looking at a list must not fetch files. */
async function contentOf(
  { id, methods, row }: ThumbnailProps,
  signal: AbortSignal,
): Promise<Uint8Array[] | undefined> {
  const { key, hash, file } = row;
  if (file === undefined) {
    const request = { key, version: toHex(hash) };
    return [(await methods.call<{ value: Uint8Array }>("GetVersion", request, { signal })).value];
  }
  const isListed = async (staleTime: number): Promise<boolean | undefined> => {
    const queryFn = () => lattice.store.listFiles({ store: id });
    const { files } = await queryClient.fetchQuery({
      queryKey: [...keys.store(id), "thumbnails"],
      queryFn,
      staleTime,
    });
    return files.find((stored) => stored.file !== undefined && equalBytes(stored.file.hash, file.hash))?.here;
  };
  if (!((await isListed(10_000)) ?? (await isListed(300)))) return undefined;
  const parts = [];
  for await (const part of downloadFile(lattice, { store: id, file, signal })) parts.push(part);
  return parts;
}
