/** The first line of a view that Settings links to, with the way back. */
import type { ReactNode } from "react";
import { Icon } from "../parts/icon.tsx";
import { Lead } from "../parts/lead.tsx";
import { Link } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import "./settings.css";

export function AdvancedLead({
  id,
  children,
}: {
  readonly id: string;
  readonly children: ReactNode;
}): ReactNode {
  const back = (
    <Link className="settings-back" to={storePath(id, "settings")}>
      <Icon name="left" /> Back to Settings
    </Link>
  );
  return <Lead actions={back}>{children}</Lead>;
}
