import type { ReactNode } from "react";
import { UnsavedDraft } from "../fields/unsaved-draft.tsx";
import { valueDraftKey } from "../value/value-draft.ts";
import { entryDraftKey } from "../log/log-tab.tsx";
import { Empty } from "../parts/loading.tsx";
import type { StoreTabProps } from "./store-tab-props.ts";
import { useOpenNoun } from "./use-open-noun.ts";

/** Takes the place of the data of an archived store. Drafts stay readable. */
export function ClosedData({ store, id, item }: StoreTabProps): ReactNode {
  const noun = useOpenNoun();
  return (
    <>
      <UnsavedDraft id={id} draftKey={entryDraftKey(id)} />
      <UnsavedDraft id={id} draftKey={valueDraftKey(id, item ?? "")} />
      <Empty>
        This {noun} is {store.status}, so its data is closed. You can still see its members.
      </Empty>
    </>
  );
}
