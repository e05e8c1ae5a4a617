/** The command palette: finds stores, keys, members and commands by name. */
import { useId, useState, type KeyboardEvent, type ReactNode } from "react";
import { Dialog } from "../parts/dialog.tsx";
import { UserText } from "../parts/user-text.tsx";
import type { Shortcut } from "./shortcuts.ts";
import { useDestinations, type Destination } from "./use-destinations.ts";

interface PaletteProps {
  readonly shortcuts: readonly Shortcut[];
  readonly onClose: () => void;
}

const SHOWN_MAX = 12;

export function Palette({ shortcuts, onClose }: PaletteProps): ReactNode {
  const [text, setText] = useState("");
  const [at, setAt] = useState(0);
  const listId = useId();
  const { found, isSearching } = useDestinations(text, shortcuts);
  const destinations = found.slice(0, SHOWN_MAX);
  const chosen = destinations[Math.min(at, destinations.length - 1)];
  const choose = (destination: Destination | undefined): void => {
    if (destination === undefined) return;
    onClose();
    destination.run();
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = event.key === "ArrowDown" ? 1 : event.key === "ArrowUp" ? -1 : 0;
    if (step !== 0 && destinations.length > 0) {
      event.preventDefault();
      setAt((Math.min(at, destinations.length - 1) + step + destinations.length) % destinations.length);
    }
    if (event.key === "Enter") {
      event.preventDefault();
      choose(chosen);
    }
  };
  return (
    <Dialog title="Go to" onClose={onClose}>
      <input
        className="palette-input"
        type="text"
        role="combobox"
        aria-label="Name of a team, store, key, member or command"
        aria-expanded={destinations.length > 0}
        aria-controls={listId}
        aria-activedescendant={chosen === undefined ? undefined : `${listId}-${destinations.indexOf(chosen)}`}
        placeholder="Team, store, key, member or command"
        value={text}
        onChange={(event) => {
          setText(event.target.value);
          setAt(0);
        }}
        onKeyDown={onKeyDown}
      />
      <ul
        className="palette-list"
        id={listId}
        role="listbox"
        aria-label="Matches"
        hidden={destinations.length === 0}
      >
        {destinations.map((destination, index) => (
          <li
            key={index}
            id={`${listId}-${index}`}
            role="option"
            aria-selected={destination === chosen}
            onMouseDown={(event) => {
              event.preventDefault();
              choose(destination);
            }}
          >
            <UserText text={destination.label} clip />
            <span className="muted clip">{destination.note}</span>
          </li>
        ))}
      </ul>
      <p className="muted" role="status">
        {isSearching ? "Searching…" : destinations.length === 0 && "No match."}
      </p>
    </Dialog>
  );
}
