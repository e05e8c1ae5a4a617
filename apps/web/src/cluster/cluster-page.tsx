/** Shows one of the configured clusters: its health, its keys and its members. */
import type { ReactNode } from "react";
import { useClusterStatus } from "../data/queries.ts";
import { Icon } from "../parts/icon.tsx";
import { Lead } from "../parts/lead.tsx";
import { Loading } from "../parts/loading.tsx";
import { Problem } from "../parts/notice.tsx";
import { PageHead } from "../parts/page-head.tsx";
import { Tabs } from "../parts/tabs.tsx";
import { Link, useParam } from "../routing/navigation.tsx";
import { clusterHealth } from "./cluster-health.ts";
import { ClusterKeys } from "./cluster-keys.tsx";
import { clusterLines, isAway, type ClusterLines } from "./cluster-lines.ts";
import { ClusterMembers } from "./cluster-members.tsx";
import "./cluster.css";

type View = "data" | "members";

export function ClusterPage({ view }: { readonly view: View }): ReactNode {
  const { data: status, dataUpdatedAt, error, refetch } = useClusterStatus();
  const [chosen] = useParam("cluster");
  const clusters = clusterLines(status?.members ?? []);
  const cluster = clusters.find((each) => paramOf(each) === chosen) ?? clusters[0];
  return (
    <div className="page page-store cluster">
      <PageHead title="Cluster" />
      <Problem what="Could not read the state of the cluster" error={error} onRetry={() => void refetch()} />
      {status === undefined && error === null ? <Loading what="the cluster" /> : null}
      {status?.endpoints.length === 0 ? <NoEndpoints /> : null}
      {clusters.length > 1 ? <ClusterChoice clusters={clusters} current={cluster!} view={view} /> : null}
      {cluster === undefined || error !== null ? null : <Health cluster={cluster} />}
      {cluster === undefined ? null : (
        <Views cluster={cluster} view={view} isOnly={clusters.length === 1} polledMs={dataUpdatedAt} />
      )}
    </div>
  );
}

function NoEndpoints(): ReactNode {
  const note = (
    <>
      To see the keys and members of a cluster, start the node with <code>--endpoints HOST:PORT,…</code> or
      set <code>LATTICE_ENDPOINTS</code>.
    </>
  );
  return <Lead note={note}>This node knows no cluster</Lead>;
}

function ClusterChoice(props: {
  clusters: readonly ClusterLines[];
  current: ClusterLines;
  view: View;
}): ReactNode {
  const { clusters, current, view } = props;
  return (
    <nav className="chips cluster-choice" aria-label="Clusters">
      {clusters.map((cluster) => (
        <Link
          key={cluster.id}
          to={pathOf(view, cluster)}
          aria-current={cluster === current ? "page" : undefined}
        >
          {["warning", "problem"].includes(clusterHealth(cluster).tone) ? (
            <>
              <Icon name="warning" />
              <span className="hidden-text">Needs attention: </span>
            </>
          ) : null}
          <span className="clip">{cluster.id === "" ? "Not reached" : nameOf(cluster)}</span>
        </Link>
      ))}
    </nav>
  );
}

/** Clusters have no names, and people know their addresses better than their ids. */
function nameOf({ members }: ClusterLines): string {
  const first = members.find(({ member }) => member.endpoint !== "") ?? members[0]!;
  return `${first.member.endpoint || first.title}${members.length > 1 ? ` +${members.length - 1}` : ""}`;
}

function Health({ cluster }: { readonly cluster: ClusterLines }): ReactNode {
  const { tone, text, note } = clusterHealth(cluster);
  return (
    <div role="status">
      <Lead tone={tone} note={note}>
        {text}
      </Lead>
    </div>
  );
}

function Views(props: { cluster: ClusterLines; view: View; isOnly: boolean; polledMs: number }): ReactNode {
  const { cluster, view, isOnly, polledMs } = props;
  const tabs = (["data", "members"] as const).map((each) => ({
    label: each === "data" ? "Data" : "Members",
    to: pathOf(each, isOnly ? undefined : cluster),
    isCurrent: each === view,
  }));
  const reached = cluster.members.find(({ member }) => !isAway(member));
  return (
    <>
      <Tabs label="Views of this cluster" tabs={tabs} />
      <div className="tab-body">
        {view === "members" ? (
          <ClusterMembers cluster={cluster} />
        ) : reached === undefined ? (
          <p className="empty">The keys appear when a member answers.</p>
        ) : (
          <ClusterKeys key={cluster.id} clusterId={reached.member.clusterId} polledMs={polledMs} />
        )}
      </div>
    </>
  );
}

function paramOf({ id }: ClusterLines): string {
  return id || "unknown";
}

function pathOf(view: View, cluster: ClusterLines | undefined): string {
  return (
    (view === "data" ? "/cluster" : "/cluster/members") + (cluster ? `?cluster=${paramOf(cluster)}` : "")
  );
}
