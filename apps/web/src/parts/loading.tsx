import type { ReactNode } from "react";

interface Answer {
  readonly data: unknown;
  readonly isFetched: boolean;
}

interface LoadingUntilProps {
  readonly what: string;
  readonly queries: readonly Answer[];
}

/** Shows `Loading` until each query has had data or an error. `isPending` would return with each poll after an error. */
export function LoadingUntil({ what, queries }: LoadingUntilProps): ReactNode {
  return queries.every(({ data, isFetched }) => isFetched || data !== undefined) ? null : (
    <Loading what={what} />
  );
}

/**
 * Shown while data is loaded for the first time. The rest of the view is invisible meanwhile, because the data would
 * move it. That rest is mounted, so it loads its own data at the same time.
 */
export function Loading({ what }: { readonly what: string }): ReactNode {
  return (
    <p className="loading" role="status" data-loading="">
      Loading {what}…
    </p>
  );
}

export function Empty({ children }: { readonly children: ReactNode }): ReactNode {
  return <div className="empty">{children}</div>;
}
