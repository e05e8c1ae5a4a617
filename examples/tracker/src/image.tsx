import { useFile, useTeam } from "@lattice/react";
import { Conflict } from "@lattice/screens";
import { useState } from "react";
import { app, type Issue } from "./app.ts";

export function Image({ issue, canWrite }: { issue: Issue; canWrite: boolean }) {
  const team = useTeam(app);
  const { url, progress, error } = useFile(issue.image);
  const [uploaded, setUploaded] = useState<number>();

  async function attach(input: HTMLInputElement) {
    const [file] = input.files ?? [];
    input.value = "";
    if (file === undefined) return;
    const image = await team.upload(file, { onProgress: setUploaded }).finally(() => setUploaded(undefined));
    await issue.$set({ image });
  }

  return (
    <>
      {issue.image &&
        (url ? (
          <img src={url} alt={issue.image.name} />
        ) : (
          <progress aria-label="Download" value={progress} />
        ))}
      {error && <small role="status">{error.message}</small>}
      {uploaded !== undefined && <progress aria-label="Upload" value={uploaded} />}
      <Conflict field="image" versions={issue.$conflicts.image} nameOf={(image) => image?.name} />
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
