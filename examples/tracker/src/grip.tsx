/** Moves an item between the lists of the board with a mouse, a finger or the arrow keys. It knows nothing of Lattice. */
import { useRef, type KeyboardEvent, type PointerEvent } from "react";
import { flushSync } from "react-dom";

/** `at` counts the other items of the list. */
export interface Place {
  list: number;
  at: number;
}

const lists = () => [...document.querySelectorAll(".board ul")];

export function Grip({ id, name, onMove }: { id: string; name: string; onMove: (to: Place) => void }) {
  const target = useRef<Place>(undefined);
  const item = () => document.getElementById(id)!.parentElement!;
  const othersIn = (list: number) => [...(lists()[list]?.children ?? [])].filter((each) => each !== item());

  function here(): Place {
    const list = item().parentElement!;
    return { list: lists().indexOf(list), at: [...list.children].indexOf(item()) };
  }

  function move(to: Place) {
    if (!lists()[to.list] || (to.list === here().list && to.at === here().at)) return;
    flushSync(() => onMove(to));
    // In another list, the item is a new element.
    document.getElementById(id)?.focus();
  }

  function press(event: KeyboardEvent) {
    if (!event.key.startsWith("Arrow")) return;
    event.preventDefault();
    const list = here().list + ({ ArrowLeft: -1, ArrowRight: 1 }[event.key] ?? 0);
    const at = here().at + ({ ArrowUp: -1, ArrowDown: 1 }[event.key] ?? 0);
    move({ list, at: Math.max(0, Math.min(at, othersIn(list).length)) });
  }

  function drag({ currentTarget: grip, pointerId, clientX: x, clientY: y }: PointerEvent) {
    if (!grip.hasPointerCapture(pointerId)) return;
    reset();
    if (y < 60 || y > innerHeight - 60) scrollBy(0, y < 60 ? -15 : 15);
    const list = lists().findIndex((each) => each.parentElement!.contains(document.elementFromPoint(x, y)));
    const at = othersIn(list).filter((each) => middleOf(each).y < y).length;
    target.current = { list, at };
    (othersIn(list)[at] ?? lists()[list])?.classList.add("drop");
    item().style.translate = `${x - middleOf(grip).x}px ${y - middleOf(grip).y}px`;
  }

  function reset() {
    target.current = undefined;
    item().style.translate = "";
    document.querySelector(".drop")?.classList.remove("drop");
  }

  function drop() {
    const to = target.current;
    reset();
    if (to !== undefined) move(to);
  }

  return (
    <button
      id={id}
      className="plain grip"
      aria-label={`Move ${name}`}
      title="Drag, or press the arrow keys"
      onKeyDown={press}
      onPointerDown={(event) => event.currentTarget.setPointerCapture(event.pointerId)}
      onPointerMove={drag}
      onPointerUp={drop}
      onPointerCancel={reset}
    >
      ⠿
    </button>
  );
}

function middleOf(element: Element) {
  const { x, y, width, height } = element.getBoundingClientRect();
  return { x: x + width / 2, y: y + height / 2 };
}
