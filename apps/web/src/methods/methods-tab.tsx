/** Shows a form for each method of a store, whatever its type. */
import { useState, type ReactNode } from "react";
import { useStoreStatus } from "../data/queries.ts";
import type { StoreMethod } from "../data/store-methods.ts";
import { Loading } from "../parts/loading.tsx";
import { isAtLeast } from "../peers/roles.ts";
import { Link } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { AdvancedLead } from "../settings/advanced-lead.tsx";
import { accessOf } from "../stores/store-access.ts";
import type { StoreTabProps } from "../stores/store-tab-props.ts";
import { MethodForm } from "./method-form.tsx";
import "./methods.css";

export function MethodsTab(props: StoreTabProps): ReactNode {
  return (
    <>
      <AdvancedLead id={props.id}>Call any method of this store</AdvancedLead>
      <Methods {...props} />
    </>
  );
}

function Methods({ id, methods, item }: StoreTabProps): ReactNode {
  const all = [...methods.byName.values()];
  const status = useStoreStatus(id);
  // A node that is not a member can still read its copy.
  const role = accessOf(status.data).role || "reader";
  const allowed = all.filter((method) => isAtLeast(role, method.role));
  const denied = all.filter((method) => !allowed.includes(method));
  // The open form stays if this node's role changes.
  const [open, setOpen] = useState<{
    readonly item: string | undefined;
    readonly method: string | undefined;
  }>();
  if (status.isPending) return <Loading what="the methods" />;
  if (open?.method === undefined ? allowed.length > 0 : open.item !== item)
    setOpen({ item, method: (allowed.find(({ name }) => name === item) ?? allowed[0])?.name });
  const chosen = all.find(({ name }) => name === open?.method);
  return (
    <div className="methods">
      <nav aria-label="Methods" className="method-list">
        <p className="muted break">
          <code>{methods.service}</code>
        </p>
        <ul>
          {allowed.map((method) => (
            <MethodLink key={method.name} id={id} method={method} isChosen={method === chosen} />
          ))}
        </ul>
        {denied.length === 0 ? null : (
          <p className="field-help">
            Need a higher role: {denied.map((method) => `${method.name} (${method.role})`).join(", ")}
          </p>
        )}
      </nav>
      {chosen === undefined ? (
        <p className="empty">This type has no methods that this node may call.</p>
      ) : (
        <MethodForm key={chosen.name} id={id} methods={methods} method={chosen} />
      )}
    </div>
  );
}

interface MethodLinkProps {
  readonly id: string;
  readonly method: StoreMethod;
  readonly isChosen: boolean;
}

function MethodLink({ id, method, isChosen }: MethodLinkProps): ReactNode {
  return (
    <li>
      <Link to={storePath(id, "methods", method.name)} aria-current={isChosen ? "true" : undefined}>
        <span>{method.name}</span>
        <span className={`method-kind method-${method.kind}`}>{method.kind}</span>
      </Link>
    </li>
  );
}
