/** Shows the link with which members return after a lost disk. */
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { lattice } from "../connection/lattice.ts";
import { keys } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { CopyButton } from "../parts/copy-button.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { Problem } from "../parts/notice.tsx";

export function LinkDialog({
  id,
  onClose,
}: {
  readonly id: string;
  readonly onClose: () => void;
}): ReactNode {
  const { data, error, refetch } = useQuery({
    queryKey: keys.link(id),
    queryFn: ({ signal }) => lattice.store.link({ store: id }, { signal }),
    gcTime: 0,
  });
  return (
    <Dialog title="Link for returning members" onClose={onClose}>
      <div className="stack">
        <div className="field">
          <label htmlFor="store-link">Link</label>
          <textarea
            id="store-link"
            className="mono"
            rows={5}
            readOnly
            value={data?.link ?? ""}
            onFocus={(event) => event.target.select()}
          />
          <p className="field-help">
            Somebody who has lost all devices joins with this link and their recovery phrase. A member that
            has lost its disk can also import its identity and join with it. It admits nobody else.
          </p>
        </div>
        <Problem what="Could not create the link" error={error} onRetry={() => void refetch()} />
        <div className="form-end">
          {data === undefined ? null : <CopyButton text={data.link} what="the link" withText />}
          <Button variant="primary" onClick={onClose}>
            Done
          </Button>
        </div>
      </div>
    </Dialog>
  );
}
