/** Asks for the time at which to show a store. */
import { DAY_MS, MINUTE_MS } from "@lattice/model/internal/time-units";
import { useState, type FormEvent, type ReactNode } from "react";
import { TextField } from "../inputs/text-field.tsx";
import { Button } from "../parts/button.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { timeText } from "../text/times.ts";
import { showTime } from "./at-param.ts";

const SHORTCUTS = {
  "10 minutes ago": 10 * MINUTE_MS,
  "1 hour ago": 60 * MINUTE_MS,
  "1 day ago": DAY_MS,
  "1 week ago": 7 * DAY_MS,
};

interface TimeDialogProps {
  readonly atMs?: number | undefined;
  readonly onClose: () => void;
}

export function TimeDialog({ atMs, onClose }: TimeDialogProps): ReactNode {
  const [text, setText] = useState(() => fieldText(atMs ?? Date.now()));
  const [isRefused, setIsRefused] = useState(false);
  const change = (next: string): void => {
    setText(next);
    setIsRefused(false);
  };
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    const ms = new Date(text).getTime();
    if (!(ms > 0 && ms <= Date.now())) return setIsRefused(true);
    onClose();
    // The page shows times in seconds, so a change that it lists with this time must count.
    showTime(Math.min(ms + 999, Date.now()));
  };
  return (
    <Dialog title="Look at an earlier time" onClose={onClose}>
      <form onSubmit={onSubmit} noValidate>
        <TextField
          label="Time"
          type="datetime-local"
          step={1}
          value={text}
          onChange={change}
          help="In your local time. Looking changes nothing."
          mistake={isRefused ? "enter a time in the past" : undefined}
        />
        <div className="chips" role="group" aria-label="Common times">
          {Object.entries(SHORTCUTS).map(([label, agoMs]) => (
            <button key={label} type="button" onClick={() => change(fieldText(Date.now() - agoMs))}>
              {label}
            </button>
          ))}
        </div>
        <div className="form-end">
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" variant="primary">
            Show
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

function fieldText(ms: number): string {
  return timeText(ms).replace(" ", "T");
}
