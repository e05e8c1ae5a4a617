import { useEffect, useEffectEvent, useLayoutEffect, useRef, type ReactNode } from "react";
import { Loading } from "../parts/loading.tsx";
import type { Editor } from "./code-mirror.ts";
import { useCodeMirror } from "./use-code-mirror.ts";
import "./value.css";

interface ValueEditorProps {
  readonly label: string;
  readonly text: string;
  readonly onChange: (text: string) => void;
  /** Called for Ctrl Enter. */
  readonly onSubmit: () => void;
  readonly autoFocus?: boolean;
}

/** An editor for text and JSON. It changes nothing that the user has not typed. */
export function ValueEditor(props: ValueEditorProps): ReactNode {
  const { label, text, onChange, onSubmit, autoFocus = false } = props;
  const { data: code, isError } = useCodeMirror();
  const host = useRef<HTMLDivElement>(null);
  const editor = useRef<Editor>(undefined);
  const change = useEffectEvent(onChange);
  const submit = useEffectEvent(onSubmit);
  const start = useEffectEvent(() => ({ label, text, autoFocus }));
  useEffect(() => {
    if (code === undefined) return undefined;
    const first = start();
    const made = code.mountEditor(host.current!, {
      ...first,
      onChange: (next) => change(next),
      onSubmit: () => submit(),
    });
    editor.current = made;
    if (first.autoFocus) made.view.focus();
    return () => made.view.destroy();
  }, [code]);
  // A later effect could bring back a text that the user has changed again since.
  useLayoutEffect(() => editor.current?.setText(text), [text]);
  if (code !== undefined) return <div ref={host} className="value-code value-code-input" />;
  if (!isError) return <Loading what="the editor" />;
  // The editor's code cannot load while the node is unreachable, and the user must still be able to type.
  return (
    <textarea
      className="mono"
      rows={10}
      dir="auto"
      aria-label={label}
      autoFocus={autoFocus}
      value={text.replaceAll("\r\n", "\n")}
      onChange={({ target: { value } }) =>
        onChange(text.includes("\r\n") ? value.replaceAll("\n", "\r\n") : value)
      }
    />
  );
}
