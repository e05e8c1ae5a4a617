/**
 * Shows the data of a type that has no view of its own, with its query `Names` or `List`. If that returns `names`, another
 * query shows the thing with the chosen name.
 */
import type { ReactNode } from "react";
import type { Message, StoreMethod, StoreMethods } from "../data/store-methods.ts";
import { usePages } from "../data/use-pages.ts";
import { MessageFields } from "../fields/message-view.tsx";
import { Lead } from "../parts/lead.tsx";
import { Paged } from "../parts/paged.tsx";
import { UserText } from "../parts/user-text.tsx";
import { Link } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import type { StoreTabProps } from "./store-tab-props.ts";
import { storeTitle } from "./store-tree.ts";

export function ListedData(props: StoreTabProps): ReactNode {
  const { id, store, methods } = props;
  const queries = [...methods.byName.values()].filter(({ kind }) => kind === "query");
  const listing =
    queriesNamed(methods, ["Names", "List"])[0] ?? queries.find(({ request }) => request.fields.length === 0);
  const change = (
    <Link className="button" to={storePath(id, "methods")}>
      Call a method
    </Link>
  );
  return (
    <>
      <Lead
        actions={change}
        note={listing === undefined && "Its type has no query that lists all of its data."}
      >
        <UserText text={storeTitle(store)} /> holds data of the type {store.type}
      </Lead>
      {listing === undefined ? null : <Listing {...props} method={listing} request={{}} />}
    </>
  );
}

function Listing({
  method,
  request,
  ...props
}: StoreTabProps & { readonly method: StoreMethod; readonly request: object }): ReactNode {
  const query = usePages<Message>({ ...props, method: method.name, request });
  const detail = queriesNamed(props.methods, ["List", "Text", "Get"]).find(
    (other) => other !== method && other.request.fields.some(({ name }) => name === "name"),
  );
  return (
    <Paged what="the data" query={query}>
      {(pages) =>
        detail !== undefined && !("name" in request) && Array.isArray(pages[0]!["names"]) ? (
          <Named
            {...props}
            names={pages.flatMap((page) => page["names"] as unknown[]).map(String)}
            detail={detail}
          />
        ) : (
          pages.map((page, at) => (
            <div key={at} className="card">
              <MessageFields type={method.reply} message={page} without={["next"]} />
            </div>
          ))
        )
      }
    </Paged>
  );
}

function Named({
  names,
  detail,
  ...props
}: StoreTabProps & { readonly names: readonly string[]; readonly detail: StoreMethod }): ReactNode {
  const open = props.item ?? names[0];
  if (open === undefined) return <p className="empty">Nothing yet.</p>;
  return (
    <>
      <nav className="chips" aria-label="Names">
        {names.map((name) => (
          <Link
            key={name}
            to={storePath(props.id, "data", name)}
            aria-current={name === open ? "page" : undefined}
          >
            <UserText text={name} />
          </Link>
        ))}
      </nav>
      <Listing {...props} method={detail} request={{ name: open }} />
    </>
  );
}

function queriesNamed({ byName }: StoreMethods, names: readonly string[]): StoreMethod[] {
  return names.flatMap((name) => byName.get(name) ?? []).filter(({ kind }) => kind === "query");
}
