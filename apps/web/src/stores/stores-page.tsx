import type { ReactNode } from "react";
import { IS_INSPECTOR } from "../connection/inspector.ts";
import { useStores } from "../data/queries.ts";
import { useFreshAttention } from "../home/use-fresh-attention.ts";
import { Button } from "../parts/button.tsx";
import { Lead } from "../parts/lead.tsx";
import { Loading } from "../parts/loading.tsx";
import { Problem } from "../parts/notice.tsx";
import { PageHead } from "../parts/page-head.tsx";
import { useOpenDialog } from "../shell/shell-dialogs.tsx";
import { NoStores } from "./no-stores.tsx";
import { StoreList } from "./store-list.tsx";
import { listTitle, rootsText, usualNoun } from "./store-nouns.ts";

export function StoresPage(): ReactNode {
  const { data: stores, error, refetch } = useStores();
  const fresh = useFreshAttention();
  const openDialog = useOpenDialog();
  const hasTeams = usualNoun(stores ?? []) === "team";
  const actions = IS_INSPECTOR ? null : (
    <>
      <Button icon="join" onClick={() => openDialog({ kind: "join" })}>
        Join
      </Button>
      {hasTeams ? <Button onClick={() => openDialog({ kind: "create" })}>Create a store</Button> : null}
      <Button
        variant="primary"
        icon="plus"
        onClick={() => openDialog({ kind: hasTeams ? "team" : "create" })}
      >
        {hasTeams ? "Create a team" : "Create"}
      </Button>
    </>
  );
  return (
    <div className="page">
      <PageHead title={listTitle(stores ?? [])} />
      {stores === undefined ? <Problem error={error} onRetry={() => void refetch()} /> : null}
      {stores === undefined && error === null ? <Loading what="the stores" /> : null}
      {stores === undefined ? null : stores.length === 0 ? (
        <>
          <Lead>This device has no teams yet</Lead>
          {IS_INSPECTOR ? null : <NoStores />}
        </>
      ) : (
        <>
          <Lead actions={actions}>This device has {rootsText(stores)}</Lead>
          {fresh.state === "checking" ? <Loading what="their state" /> : null}
          <StoreList stores={stores} fresh={fresh} />
        </>
      )}
    </div>
  );
}
