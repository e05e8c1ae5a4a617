import type { UseInfiniteQueryResult } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { Button } from "./button.tsx";
import { Loading } from "./loading.tsx";
import { Problem } from "./notice.tsx";

interface PagedProps<Page> {
  readonly what: string;
  readonly query: UseInfiniteQueryResult<Page[]>;
  readonly children: (pages: readonly Page[]) => ReactNode;
}

/** Shows the pages that are loaded, and offers the next. */
export function Paged<Page>({ what, query, children }: PagedProps<Page>): ReactNode {
  const { data, error, hasNextPage, isFetchingNextPage, fetchNextPage } = query;
  return (
    <>
      <Problem what={`Could not load ${what}`} error={error} />
      {data === undefined ? error === null && <Loading what={what} /> : children(data)}
      {hasNextPage ? (
        <div>
          <Button isBusy={isFetchingNextPage} onClick={() => void fetchNextPage()}>
            Show more
          </Button>
        </div>
      ) : null}
    </>
  );
}
