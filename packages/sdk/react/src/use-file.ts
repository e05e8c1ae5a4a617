import { LatticeError, type StoredFile } from "@lattice/app";
import { backOffMs } from "@lattice/model/internal/waiting";
import { useEffect, useState } from "react";
import { FILE_RETRY_MS, FILE_RETRY_MS_MAX, REVOKE_MS } from "./limits.ts";
import { useReport } from "./team-context.ts";
import { useLatest } from "./use-latest.ts";

export interface FileState {
  /** An object URL with the content, once that has loaded. */
  readonly url: string | undefined;
  /** From 0 to 1. */
  readonly progress: number;
  /** Why the last attempt has failed. After `unavailable`, the hook keeps trying. */
  readonly error: LatticeError | undefined;
}

const LOADING: FileState = { url: undefined, progress: 0, error: undefined };

/** Returns the `url` of `useFile`, and gives a final error to the provider's `onError`. */
export function useFileUrl(file: StoredFile | undefined): string | undefined {
  return useLoaded(file, useReport()).url;
}

/** Loads the content of a file. It never suspends or throws. */
export function useFile(file: StoredFile | undefined): FileState {
  return useLoaded(file, undefined);
}

function useLoaded(file: StoredFile | undefined, report: ((error: unknown) => void) | undefined): FileState {
  // Each state of a row has a new object for the same file.
  const key = file && `${file.hash} ${file.type}`;
  const latest = useLatest(file);
  const [shown, setShown] = useState<{ readonly key: string; readonly state: FileState }>();
  useEffect(() => {
    if (key === undefined) return undefined;
    const source = latest.current!;
    const unmounted = new AbortController();
    const { signal } = unmounted;
    let state = LOADING;
    let retry: ReturnType<typeof setTimeout> | undefined;
    const show = (change: Partial<FileState>): void =>
      setShown({ key, state: (state = { ...state, ...change }) });
    // A retry passes the chunks that are here already.
    const onProgress = (progress: number): void => {
      if (!signal.aborted && progress > state.progress) show({ progress, error: undefined });
    };
    const load = async (retryCount: number): Promise<void> => {
      try {
        const blob = await source.blob({ signal, onProgress });
        if (!signal.aborted) show({ url: URL.createObjectURL(blob), progress: 1, error: undefined });
      } catch (error) {
        if (signal.aborted) return;
        show({ error: LatticeError.from(error) });
        if (state.error?.code !== "unavailable") return report?.(error);
        const pauseMs = backOffMs(retryCount, { minMs: FILE_RETRY_MS, maxMs: FILE_RETRY_MS_MAX });
        retry = setTimeout(() => void load(retryCount + 1), pauseMs);
      }
    };
    void load(0);
    return () => {
      const { url } = state;
      unmounted.abort();
      clearTimeout(retry);
      setShown(undefined);
      if (url !== undefined) setTimeout(() => URL.revokeObjectURL(url), REVOKE_MS);
    };
  }, [key, latest, report]);
  return shown !== undefined && shown.key === key ? shown.state : LOADING;
}
