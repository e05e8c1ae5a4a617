/** Shows the tables of a store of rows. */
import { useState, type ReactNode } from "react";
import { usePages } from "../data/use-pages.ts";
import { Button } from "../parts/button.tsx";
import { Lead } from "../parts/lead.tsx";
import { Paged } from "../parts/paged.tsx";
import { UserText } from "../parts/user-text.tsx";
import { Link, useParam } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { useStoreAccess } from "../stores/store-access.ts";
import type { StoreTabProps } from "../stores/store-tab-props.ts";
import { storeTitle } from "../stores/store-tree.ts";
import { countOf, countText } from "../text/numbers.ts";
import { RowConflicts } from "./row-conflicts.tsx";
import { RowDialog } from "./row-dialog.tsx";
import type { Table } from "./row-messages.ts";
import { RowTable } from "./row-table.tsx";
import "./tables.css";

export function TablesTab(props: StoreTabProps): ReactNode {
  const query = usePages<{ tables: Table[] }>({ ...props, method: "Tables", request: {} });
  return (
    <Paged what="the tables" query={query}>
      {([page]) => <Tables {...props} tables={page!.tables} />}
    </Paged>
  );
}

function Tables({ tables, ...props }: StoreTabProps & { readonly tables: readonly Table[] }): ReactNode {
  const { id, store, item } = props;
  const [filter] = useParam("filter");
  const open = filter === "conflicts" ? undefined : (tables.find(({ name }) => name === item) ?? tables[0]);
  const rowCount = tables.reduce((sum, { count }) => sum + count, 0);
  const { mayWrite } = useStoreAccess(id);
  const [isAdding, setIsAdding] = useState(false);
  const change = (
    <>
      {mayWrite && open && (
        <Button variant="primary" onClick={() => setIsAdding(true)}>
          Add a row
        </Button>
      )}
      <Link className="button" to={storePath(id, "methods")}>
        Call a method
      </Link>
    </>
  );
  return (
    <>
      <Lead actions={change} note={rowCount === 0 && "Tables appear here when an app adds rows."}>
        <UserText text={storeTitle(store)} />{" "}
        {rowCount === 0
          ? "is empty"
          : `has ${countOf(rowCount, "row")} in ${countOf(tables.length, "table")}`}
      </Lead>
      {tables.length === 0 ? null : (
        <nav className="chips" aria-label="Tables">
          {tables.map(({ name, count }) => (
            <Link
              key={name}
              to={storePath(id, "data", name)}
              aria-current={name === open?.name ? "page" : undefined}
            >
              <UserText text={name} /> {countText(count)}
            </Link>
          ))}
          <Link
            to={storePath(id, "data", undefined, { filter: "conflicts" })}
            aria-current={open ? undefined : "page"}
          >
            Conflicts
          </Link>
        </nav>
      )}
      {isAdding && open && (
        <RowDialog {...props} table={open} rowId={undefined} onClose={() => setIsAdding(false)} />
      )}
      {open === undefined ? (
        tables.length > 0 && <RowConflicts {...props} />
      ) : (
        <RowTable {...props} table={open} />
      )}
    </>
  );
}
