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
  const [adding, setAdding] = useState<"row" | "table">();
  const [openId, setOpenId] = useParam("row");
  const change = (
    <>
      {mayWrite && open && (
        <Button variant="primary" onClick={() => setAdding("row")}>
          Add a row
        </Button>
      )}
      {mayWrite && (
        <Button variant={tables.length === 0 ? "primary" : undefined} onClick={() => setAdding("table")}>
          Add a table
        </Button>
      )}
      <Link className="button" to={storePath(id, "methods")}>
        Call a method
      </Link>
    </>
  );
  return (
    <>
      <Lead
        actions={change}
        note={rowCount === 0 && !mayWrite && "Tables appear here when a member adds rows."}
      >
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
      {adding !== undefined && (
        <RowDialog
          {...{ ...props, tables }}
          tableName={adding === "row" ? open?.name : undefined}
          rowId={undefined}
          onClose={() => setAdding(undefined)}
        />
      )}
      {openId !== "" && (
        <RowDialog
          key={openId}
          {...{ ...props, tables }}
          tableName={item ?? open?.name}
          rowId={openId}
          onClose={() => setOpenId("")}
        />
      )}
      {open === undefined ? (
        tables.length > 0 && <RowConflicts {...props} />
      ) : (
        <RowTable {...props} table={open} />
      )}
    </>
  );
}
