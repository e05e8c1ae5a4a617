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
import { countOf } from "../text/numbers.ts";
import { NoStores } from "./no-stores.tsx";
import { StoreList } from "./store-list.tsx";

export function StoresPage(): ReactNode {
  const { data: stores, error, refetch } = useStores();
  const fresh = useFreshAttention();
  const openDialog = useOpenDialog();
  const actions = IS_INSPECTOR ? null : (
    <>
      <Button icon="join" onClick={() => openDialog({ kind: "join" })}>
        Join
      </Button>
      <Button variant="primary" icon="plus" onClick={() => openDialog({ kind: "create" })}>
        Create
      </Button>
    </>
  );
  return (
    <div className="page">
      <PageHead title="Stores" />
      {stores === undefined ? <Problem error={error} onRetry={() => void refetch()} /> : null}
      {stores === undefined && error === null ? <Loading what="the stores" /> : null}
      {stores === undefined ? null : stores.length === 0 ? (
        <>
          <Lead>This device has no stores yet</Lead>
          {IS_INSPECTOR ? null : <NoStores />}
        </>
      ) : (
        <>
          <Lead actions={actions}>This device has {countOf(stores.length, "store")}</Lead>
          {fresh.state === "checking" ? <Loading what="their state" /> : null}
          <StoreList stores={stores} fresh={fresh} />
        </>
      )}
    </div>
  );
}
