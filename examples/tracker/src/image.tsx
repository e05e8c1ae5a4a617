import { useFileUrl, useTeam } from "@lattice/react";
import { app, type Issue } from "./app.ts";
import { Conflict } from "./conflict.tsx";

export function Image({ issue, canWrite }: { issue: Issue; canWrite: boolean }) {
  const team = useTeam(app);
  const url = useFileUrl(issue.image);

  async function attach(input: HTMLInputElement) {
    const [file] = input.files ?? [];
    if (file !== undefined) await issue.$set({ image: await team.upload(file) });
    input.value = "";
  }

  return (
    <>
      {issue.image &&
        (url ? <img src={url} alt={issue.image.name} /> : <small>Waiting for {issue.image.name}…</small>)}
      <Conflict field="image" versions={issue.$conflicts.image} />
      {canWrite && (
        <div className="row">
          <label className="button">
            {issue.image ? "Replace image" : "Add image"}
            <input
              type="file"
              accept="image/png,image/jpeg,image/gif,image/webp"
              onChange={(event) => void attach(event.target)}
            />
          </label>
          {issue.image && <button onClick={() => void issue.$set({ image: undefined })}>Remove image</button>}
        </div>
      )}
    </>
  );
}
