/** Lists the members that left or were removed, and lets admins readmit them. */
import { useState, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { lattice } from "../connection/lattice.ts";
import { reloadStores, useFormerMembers } from "../data/queries.ts";
import { ConfirmDialog } from "../parts/confirm-dialog.tsx";
import { Identity } from "../parts/identity.tsx";
import { SelectField } from "../parts/select-field.tsx";
import { Ago } from "../parts/time.tsx";
import { useStoreAccess } from "../stores/store-access.ts";
import { toHex } from "../text/hex.ts";
import { shownText } from "../text/shown-text.ts";
import { memberName } from "./member-name.ts";
import { rolesUpTo } from "./roles.ts";

export function FormerMembers({ id }: { readonly id: string }): ReactNode {
  const former = useFormerMembers(id);
  const { isAdmin } = useStoreAccess(id);
  const [chosen, setChosen] = useState<daemon.FormerMember>();
  if (former.length === 0 && chosen === undefined) return null;
  return (
    <>
      <div className="section-head">
        <h2>Former members</h2>
      </div>
      <div className="table-scroll" tabIndex={0} role="region" aria-label="Former members">
        <table className="table members">
          <thead>
            <tr>
              <th scope="col">Member</th>
              <th scope="col">Reason</th>
              <th scope="col">Since</th>
              <th scope="col">
                <span className="hidden-text">Actions</span>
              </th>
            </tr>
          </thead>
          <tbody>
            {former.map((member) => (
              <tr key={toHex(member.peer)}>
                <th scope="row">
                  <Identity publicKey={member.peer} name={member.name} />
                </th>
                <td>{shownText(reasonText(member))}</td>
                <td>
                  <Ago ms={Number(member.sinceMs)} isPast />
                </td>
                <td className="row-actions">
                  {isAdmin ? (
                    <button type="button" className="button" onClick={() => setChosen(member)}>
                      Readmit
                    </button>
                  ) : null}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {chosen === undefined ? null : (
        <ReadmitDialog id={id} member={chosen} onClose={() => setChosen(undefined)} />
      )}
    </>
  );
}

function reasonText({ reason, by }: daemon.FormerMember): string {
  if (reason === "cut") return `admitted by ${by}, whose role was revoked`;
  return by === "" ? reason : `${reason} by ${by}`;
}

interface ReadmitDialogProps {
  readonly id: string;
  readonly member: daemon.FormerMember;
  readonly onClose: () => void;
}

function ReadmitDialog({ id, member, onClose }: ReadmitDialogProps): ReactNode {
  const access = useStoreAccess(id);
  const [role, setRole] = useState<string>("");
  return (
    <ConfirmDialog
      title={`Readmit ${memberName(member)}`}
      verb="Readmit"
      onConfirm={() =>
        lattice.store.readmit({ store: id, member: toHex(member.peer), role }).then(reloadStores)
      }
      onClose={onClose}
    >
      <SelectField
        label="Role"
        value={role}
        options={[{ value: "", label: "the role that it had" }, ...rolesUpTo(access.role)]}
        onChange={setRole}
        help="Its new writes count again. Those that were cut stay without effect."
      />
    </ConfirmDialog>
  );
}
