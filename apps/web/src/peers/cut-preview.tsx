/** Shows what a revocation or a lower role would do, from the node's dry run. */
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { shortHex } from "@lattice/model/internal/short-form";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { reloadStores } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { CheckField } from "../inputs/check-field.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { UserText } from "../parts/user-text.tsx";
import { useOpenNoun } from "../stores/use-open-noun.ts";
import { countOf, countText } from "../text/numbers.ts";
import { sentence } from "../text/sentence.ts";
import { shownText } from "../text/shown-text.ts";
import { memberName, memberNames } from "./member-name.ts";

export interface CutPreviewProps {
  readonly reply: daemon.RoleReply;
  readonly keepAdmitted: boolean;
  readonly onKeepAdmitted: (keepAdmitted: boolean) => void;
}

export function CutPreview(props: CutPreviewProps): ReactNode {
  const noun = useOpenNoun();
  const { reply } = props;
  const stillWrites = reply.roleTo !== "" && reply.roleTo !== "reader";
  return (
    <div className="stack">
      <h3>What happens to its writes</h3>
      <CutTable cuts={reply.cuts} />
      <p className="field-help">
        Kept writes count as before. All others, and all later ones,{" "}
        {stillWrites ? `count only with the role ${reply.roleTo}` : "have no effect"}.
      </p>
      <MissingWrites cuts={reply.cuts} />
      <Admitted {...props} />
      {reply.uncutChildren.length === 0 ? null : (
        <Notice kind="warning">
          This device cannot discard writes in these child stores: {shownText(reply.uncutChildren.join(", "))}
          . Writes of this member count there until an admin that has them is online.
        </Notice>
      )}
      {reply.openInviteCount === 0 || reply.roleTo !== "" ? null : (
        <Notice kind="warning">
          The {noun} has {countOf(reply.openInviteCount, "open invite")}. Withdraw any that this member may
          have seen.
        </Notice>
      )}
    </div>
  );
}

export function Warnings({ reply }: { readonly reply: Pick<daemon.RoleReply, "warnings"> }): ReactNode {
  return reply.warnings.map((text) => (
    <Notice key={text} kind="warning">
      {sentence(shownText(text))}
    </Notice>
  ));
}

function CutTable({ cuts }: { readonly cuts: readonly daemon.StoreCut[] }): ReactNode {
  return (
    <div className="table-scroll" tabIndex={0} role="region" aria-label="Writes by store">
      <table className="table cut-table">
        <thead>
          <tr>
            <th scope="col">Store</th>
            {["Kept", "Discarded", "On other members", "Only on the member"].map((title) => (
              <th key={title} scope="col" className="number">
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {cuts.map((cut) => (
            <tr key={toHex(cut.storeId)}>
              <th scope="row">
                <UserText text={cut.name || shortHex(cut.storeId)} clip />
              </th>
              {[cut.keptCount, cut.cutCount, cut.elsewhereCount, cut.onlyMemberCount].map((count, at) => (
                <td key={at} className="number">
                  {countText(count)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function MissingWrites({ cuts }: { readonly cuts: readonly daemon.StoreCut[] }): ReactNode {
  const behind = cuts.filter((cut) => cut.elsewhereCount + cut.onlyMemberCount > 0n);
  const sync = useMutation({
    mutationFn: () => Promise.all(behind.map(({ storeId }) => lattice.store.sync({ store: toHex(storeId) }))),
    onSettled: reloadStores,
  });
  if (behind.length === 0) return null;
  const count = behind.reduce((sum, cut) => sum + cut.elsewhereCount + cut.onlyMemberCount, 0n);
  const button = (
    <Button isBusy={sync.isPending} onClick={() => sync.mutate()}>
      {sync.isPending ? "Syncing…" : "Sync now"}
    </Button>
  );
  return (
    <>
      <Notice kind="warning" actions={button}>
        This device lacks {countOf(count, "write")}. It can keep only those that it has, so sync first.
      </Notice>
      <Problem what="Could not sync" error={sync.error} />
    </>
  );
}

function Admitted({ reply, keepAdmitted, onKeepAdmitted }: CutPreviewProps): ReactNode {
  const staying = reply.admitted.filter(({ cut }) => !cut);
  const losing = reply.admitted.filter(({ cut }) => cut);
  if (reply.admitted.length === 0) return null;
  return (
    <>
      <h3>Members that it admitted</h3>
      {staying.length === 0 ? null : <p>These keep their role: {memberNames(staying)}.</p>}
      {losing.length === 0 ? null : (
        <CheckField isChecked={keepAdmitted} onChange={onKeepAdmitted}>
          Keep those admitted since then, who otherwise lose their role:{" "}
          {losing.map((member) => `${memberName(member)} (${member.role})`).join(", ")}
        </CheckField>
      )}
    </>
  );
}
