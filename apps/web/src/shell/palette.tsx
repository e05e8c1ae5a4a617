/** The command palette: finds pages, stores and actions by name. */
import { useId, useState, type KeyboardEvent, type ReactNode } from "react";
import { useStores } from "../data/queries.ts";
import { Dialog } from "../parts/dialog.tsx";
import { navigate } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { storeTitle, storeTree } from "../stores/store-tree.ts";
import type { Shortcut } from "./shortcuts.ts";

interface PaletteProps {
  readonly shortcuts: readonly Shortcut[];
  readonly onClose: () => void;
}

interface Destination {
  readonly label: string;
  readonly note: string;
  readonly run: () => void;
}

const SHOWN_MAX = 12;

export function Palette({ shortcuts, onClose }: PaletteProps): ReactNode {
  const [text, setText] = useState("");
  const [at, setAt] = useState(0);
  const listId = useId();
  const destinations = matching(useDestinations(shortcuts), text).slice(0, SHOWN_MAX);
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
        aria-label="Name of a store, page or command"
        aria-expanded="true"
        aria-controls={listId}
        aria-activedescendant={chosen === undefined ? undefined : `${listId}-${destinations.indexOf(chosen)}`}
        placeholder="Store, page or command"
        value={text}
        onChange={(event) => {
          setText(event.target.value);
          setAt(0);
        }}
        onKeyDown={onKeyDown}
      />
      <ul className="palette-list" id={listId} role="listbox" aria-label="Matches">
        {destinations.map((destination, index) => (
          <li
            key={`${destination.label} ${destination.note}`}
            id={`${listId}-${index}`}
            role="option"
            aria-selected={destination === chosen}
            onMouseDown={(event) => {
              event.preventDefault();
              choose(destination);
            }}
          >
            <span>{destination.label}</span>
            <span className="muted">{destination.note}</span>
          </li>
        ))}
      </ul>
      {destinations.length === 0 ? <p className="muted">No match.</p> : null}
    </Dialog>
  );
}

function useDestinations(shortcuts: readonly Shortcut[]): readonly Destination[] {
  const { data: stores = [] } = useStores();
  const pages = storeTree(stores).map(({ store, id }) => ({
    label: storeTitle(store),
    note: `${store.type} ${id.slice(0, 8)}`,
    run: () => navigate(storePath(id)),
  }));
  const commands = shortcuts
    .filter(({ keys }) => keys !== "Ctrl K" && keys !== "/")
    .map(({ keys, what, run }) => ({ label: what, note: keys, run }));
  return [...pages, ...commands];
}

function matching(destinations: readonly Destination[], text: string): readonly Destination[] {
  const words = text
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== "");
  return destinations.filter(({ label, note }) => {
    const name = `${label} ${note}`.toLowerCase();
    return words.every((word) => name.includes(word));
  });
}
