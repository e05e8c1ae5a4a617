import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import type * as CodeMirror from "./code-mirror.ts";

/** Loads the editor's code on demand, because it is larger than the rest of the page. */
export function useCodeMirror(): UseQueryResult<Pick<typeof CodeMirror, "mountEditor" | "mountDiff">> {
  return useQuery({
    queryKey: ["code-mirror"],
    queryFn: async () => {
      const { mountEditor, mountDiff } = await import("./code-mirror.ts");
      return { mountEditor, mountDiff };
    },
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: Number.POSITIVE_INFINITY,
  });
}
