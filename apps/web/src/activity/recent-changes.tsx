/** The latest changes in all stores, for the home page. */
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { useStores } from "../data/queries.ts";
import { LoadingUntil } from "../parts/loading.tsx";
import { Problem } from "../parts/notice.tsx";
import { Ago } from "../parts/time.tsx";
import { UserText } from "../parts/user-text.tsx";
import { Link } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { storeTitle } from "../stores/store-tree.ts";
import { printableText } from "../text/bytes-text.ts";
import { changeName, ChangeSentence } from "./change-sentence.tsx";
import { oneLinePerWrite } from "./one-line-per-write.ts";

const WRITE_COUNT = 8;
/** The node also lists the writes of the account and of internal tables such as `$columns`, which are bookkeeping. */
const READ_COUNT = 40;
const BOOKKEEPING = /^\$(columns|relations@admins|authors@admins)\//;
const POLL_MS = 3_000;

export function RecentChanges(): ReactNode {
  const { data: stores = [] } = useStores();
  const query = useQuery({
    queryKey: ["stores", "recent changes"],
    queryFn: async ({ signal }) =>
      oneLinePerWrite((await lattice.store.activity({ limit: READ_COUNT }, { signal })).changes),
    refetchInterval: POLL_MS,
  });
  const { data: all = [], error } = query;
  const byId = new Map(stores.map((store) => [toHex(store.id), store]));
  const changes = all
    .filter(
      ({ storeId, subject }) => byId.has(toHex(storeId)) && !BOOKKEEPING.test(printableText(subject) ?? ""),
    )
    .slice(0, WRITE_COUNT);
  if (changes.length === 0 && error === null)
    return <LoadingUntil what="the recent changes" queries={[query]} />;
  return (
    <section className="stack" aria-labelledby="recent-changes">
      <div className="section-head">
        <h2 id="recent-changes">Recent changes</h2>
      </div>
      {changes.length === 0 ? <Problem what="The changes could not be read" error={error} /> : null}
      <ul className="rows">
        {changes.map((change) => (
          <li className="row" key={changeName(change)}>
            <span className="row-main">
              <ChangeSentence change={change} type={byId.get(toHex(change.storeId))!.type} />
            </span>
            <span className="row-meta change-place">
              <Link to={storePath(toHex(change.storeId), "activity")}>
                <UserText text={storeTitle(byId.get(toHex(change.storeId))!)} clip />
              </Link>
              <Ago ms={Number(change.timeMs)} isPast />
            </span>
          </li>
        ))}
      </ul>
    </section>
  );
}
