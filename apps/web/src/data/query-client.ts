/** Configures caching of the node's data. */
import { MutationCache, notifyManager, QueryClient } from "@tanstack/react-query";

// By default, views hear of a running action from a timer. A second press can come before that, and would repeat it.
notifyManager.setScheduler(queueMicrotask);

const actionErrors = new WeakSet<object>();

/** Whether the error is from something that the user has done, and not from loading data. */
export function isOfAction(error: object): boolean {
  return actionErrors.has(error);
}

export const queryClient = new QueryClient({
  mutationCache: new MutationCache({
    onError: (error: unknown) => {
      if (error instanceof Error) actionErrors.add(error);
    },
  }),
  defaultOptions: {
    queries: {
      // The page shows errors immediately. It asks again by polling and when the node is back.
      retry: false,
      staleTime: 1_000,
      networkMode: "always",
      // Has no effect on messages with byte arrays, which are compared by identity.
      structuralSharing: false,
    },
    mutations: { retry: false, networkMode: "always" },
  },
});
