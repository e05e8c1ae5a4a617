import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { reloadStores } from "../data/queries.ts";
import { usePages } from "../data/use-pages.ts";
import { repeatSearches, useSearch } from "../data/use-search.ts";
import { Button } from "../parts/button.tsx";
import { Empty } from "../parts/loading.tsx";
import { Menu } from "../parts/menu.tsx";
import { Problem } from "../parts/notice.tsx";
import { Paged } from "../parts/paged.tsx";
import { SearchStatus } from "../parts/search-status.tsx";
import { Ago } from "../parts/time.tsx";
import { toast } from "../parts/toast.ts";
import { UserText } from "../parts/user-text.tsx";
import { useParam } from "../routing/navigation.tsx";
import { useStoreAccess } from "../stores/store-access.ts";
import type { StoreTabProps } from "../stores/store-tab-props.ts";
import { shownText } from "../text/shown-text.ts";
import { withoutMiddle } from "../text/without-middle.ts";
import { FieldValue } from "./field-value.tsx";
import { useRowFilter } from "./row-filter.tsx";
import type { Row, Table } from "./row-messages.ts";
import { rowTexts } from "./row-texts.ts";

const PAGE_ROW_COUNT = 100;
const ID_CHARACTERS = { start: 9, end: 8 };

type TableProps = StoreTabProps & { readonly table: Table };

export function RowTable(props: TableProps): ReactNode {
  const { id, methods, table } = props;
  const filter = useRowFilter(table);
  const request = { table: table.name, ...filter.request };
  const search = useSearch({
    ...{ id, methods, method: "List", request, text: filter.sought, textsOf: rowTexts },
    itemsOf: ({ rows }: { rows: Row[]; next: Uint8Array }) => rows,
  });
  return (
    <>
      {filter.controls}
      {search === undefined ? (
        <ListedRows {...props} request={request} />
      ) : (
        <>
          <SearchStatus search={search} count={search.matches.length} nouns={["row", "rows"]} />
          {search.matches.length > 0 && <Rows {...props} rows={search.matches} />}
        </>
      )}
    </>
  );
}

function ListedRows({ request, ...props }: TableProps & { readonly request: object }): ReactNode {
  const query = usePages<{ rows: Row[] }>({
    ...props,
    method: "List",
    request: { ...request, limit: PAGE_ROW_COUNT },
  });
  return (
    <Paged what="the rows" query={query}>
      {(pages) =>
        pages[0]!.rows.length === 0 ? (
          <Empty>No row meets this condition.</Empty>
        ) : (
          <Rows {...props} rows={pages.flatMap(({ rows }) => rows)} />
        )
      }
    </Paged>
  );
}

function Rows({ id, methods, table, rows }: TableProps & { readonly rows: readonly Row[] }): ReactNode {
  const [, setOpenId] = useParam("row");
  const { mayWrite } = useStoreAccess(id);
  const columns = [...new Set(table.fields.map(({ name }) => name))];
  const change = (method: string, row: string): Promise<void> =>
    methods.call(method, { table: table.name, id: row }).then(repeatSearches).then(reloadStores);
  const remove = useMutation({
    mutationFn: (row: string) => change("Delete", row),
    onSuccess: (_, row) =>
      toast({
        text: `Deleted a row of ${table.name}`,
        action: { label: "Undo", run: () => change("Restore", row) },
      }),
  });
  return (
    <>
      <Problem what="Could not delete the row" error={remove.error} />
      <div
        className="table-scroll row-table"
        role="region"
        aria-label={shownText(table.name)}
        tabIndex={0}
        data-focus-home=""
      >
        <table className="table">
          <thead>
            <tr>
              {["id", ...columns, "changed"].map((name, at) => (
                <th key={at} scope="col">
                  {shownText(name)}
                </th>
              ))}
              <th scope="col">
                <span className="hidden-text">Actions</span>
              </th>
            </tr>
          </thead>
          <tbody>
            {rows.map((row) => (
              <tr key={row.id}>
                <td>
                  <Button
                    variant="quiet"
                    title={shownText(row.id)}
                    aria-label={`Open row ${shownText(row.id)}`}
                    onClick={() => setOpenId(row.id)}
                  >
                    <UserText text={withoutMiddle(row.id, ID_CHARACTERS)} clip />
                  </Button>
                </td>
                <Cells store={id} row={row} columns={columns} />
                <td>
                  <Menu
                    label={`Actions for row ${shownText(row.id)}`}
                    items={[
                      mayWrite && {
                        label: "Delete",
                        isDangerous: true,
                        onSelect: () => remove.mutate(row.id),
                      },
                    ]}
                  />
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </>
  );
}

interface CellsProps {
  readonly store: string;
  readonly row: Row;
  readonly columns: readonly string[];
}

function Cells({ store, row, columns }: CellsProps): ReactNode {
  const values = new Map(Object.entries(JSON.parse(row.fields || "{}") as object));
  return (
    <>
      {columns.map((name) => (
        <td key={name}>
          <FieldValue
            store={store}
            value={values.get(name)}
            file={row.files.find(({ field }) => field === name)}
            clip
          />{" "}
          {row.conflicts.some(({ field }) => field === name) && (
            <span className="badge badge-conflict">conflict</span>
          )}
        </td>
      ))}
      <td className="muted">
        <Ago ms={row.updatedMs} />
      </td>
    </>
  );
}
