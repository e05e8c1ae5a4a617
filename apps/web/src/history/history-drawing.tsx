import { useEffect, useEffectEvent, useRef, type KeyboardEvent, type ReactNode } from "react";
import { hlcToMs } from "@lattice/model/internal/hlc";
import { HUE_COUNT } from "../parts/author-colour.ts";
import { Icon } from "../parts/icon.tsx";
import { useTheme } from "../parts/theme.ts";
import { timeText } from "../text/times.ts";
import { Drawing } from "./drawing.ts";
import type { HistoryLayout } from "./layout.ts";
import type { Palette } from "./painter.ts";
import { writeSentence } from "./write-sentence.ts";

interface HistoryDrawingProps {
  readonly layout: HistoryLayout;
  /** Index of the selected intention; -1 if none. */
  readonly selected: number;
  readonly onSelect: (index: number) => void;
  readonly onOlderWanted: () => void;
}

const ZOOM_STEP = 1.6;

export function HistoryDrawing({
  layout,
  selected,
  onSelect,
  onOlderWanted,
}: HistoryDrawingProps): ReactNode {
  const canvas = useRef<HTMLCanvasElement>(null);
  const drawing = useRef<Drawing>(undefined);
  const theme = useTheme();
  const select = useEffectEvent(onSelect);
  const wantOlder = useEffectEvent(onOlderWanted);
  useEffect(() => {
    const own = new Drawing(canvas.current!, readPalette(canvas.current!), {
      onSelect: (index) => select(index),
      onOlderWanted: () => wantOlder(),
    });
    drawing.current = own;
    return () => own.close();
  }, []);
  useEffect(() => drawing.current?.setPalette(readPalette(canvas.current!)), [theme]);
  useEffect(() => drawing.current?.setLayout(layout), [layout]);
  useEffect(() => drawing.current?.select(selected), [selected]);
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    if (drawing.current?.pressKey(event.key) === true) event.preventDefault();
  };
  return (
    <div className="drawing">
      <div className="drawing-frame">
        <div
          className="drawing-surface"
          role="application"
          aria-label="Drawing of the history. Use the arrow keys to move, and plus and minus to zoom."
          aria-describedby="drawing-told"
          tabIndex={0}
          onKeyDown={onKeyDown}
        >
          <canvas ref={canvas} aria-hidden="true" />
        </div>
        <div className="drawing-tools" role="group" aria-label="Zoom">
          <ToolButton label="Larger" icon="plus" onPress={() => drawing.current?.zoom(ZOOM_STEP)} />
          <ToolButton label="Smaller" icon="minus" onPress={() => drawing.current?.zoom(1 / ZOOM_STEP)} />
          <ToolButton label="Fit to the view" icon="fit" onPress={() => drawing.current?.fit()} />
          <ToolButton label="Go to the latest" icon="toEnd" onPress={() => drawing.current?.toEnd()} />
        </div>
      </div>
      <p className="hidden-text" id="drawing-told" aria-live="polite">
        {tellIntention(layout, selected)}
      </p>
      <Legend />
    </div>
  );
}

interface ToolButtonProps {
  readonly label: string;
  readonly icon: "plus" | "minus" | "fit" | "toEnd";
  readonly onPress: () => void;
}

function ToolButton({ label, icon, onPress }: ToolButtonProps): ReactNode {
  return (
    <button type="button" className="button button-icon" aria-label={label} title={label} onClick={onPress}>
      <Icon name={icon} />
    </button>
  );
}

function Legend(): ReactNode {
  return (
    <ul className="legend" aria-label="Shapes">
      <li>
        <svg viewBox="0 0 16 16" aria-hidden="true">
          <circle cx="8" cy="8" r="5" />
        </svg>
        data
      </li>
      <li>
        <svg viewBox="0 0 16 16" aria-hidden="true">
          <rect x="3.5" y="3.5" width="9" height="9" />
        </svg>
        members and settings
      </li>
      <li>
        <svg viewBox="0 0 16 16" aria-hidden="true">
          <circle cx="8" cy="8" r="4" className="legend-hollow" />
        </svg>
        merge
      </li>
      <li>
        <svg viewBox="0 0 16 16" aria-hidden="true">
          <path d="M8 1.5 14.5 8 8 14.5 1.5 8Z" />
        </svg>
        first write
      </li>
      <li>
        <svg viewBox="0 0 16 16" aria-hidden="true">
          <circle cx="8" cy="8" r="5" className="legend-bad" />
        </svg>
        no effect
      </li>
    </ul>
  );
}

function tellIntention({ intentions }: HistoryLayout, index: number): string {
  const intention = intentions[index];
  if (intention === undefined) return "";
  return `${writeSentence(intention)}, ${timeText(hlcToMs(intention.timestamp))}`;
}

function readPalette(element: HTMLElement): Palette {
  // A variable has the colors of both themes. Only a property that uses it chooses one.
  const colour = (name: string): string => {
    element.style.color = `var(${name})`;
    return getComputedStyle(element).color;
  };
  return {
    surface: colour("--surface"),
    line: colour("--line"),
    lane: colour("--line-soft"),
    text: colour("--text"),
    muted: colour("--muted"),
    accent: colour("--accent"),
    bad: colour("--bad"),
    hues: Array.from({ length: HUE_COUNT }, (_, hue) => colour(`--hue-${hue}`)),
  };
}
