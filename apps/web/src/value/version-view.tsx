/** Shows one version of a key. If it and an earlier one are text, it marks their differences. */
import { useLayoutEffect, useMemo, useRef, type ReactNode } from "react";
import { bytesLine } from "../text/bytes-text.ts";
import { FileView } from "./file-view.tsx";
import { formatJson } from "./json-text.ts";
import type { Head } from "./kv-messages.ts";
import type { OpenKey } from "./open-key.ts";
import { useCodeMirror } from "./use-code-mirror.ts";
import { textOf } from "./value-kind.ts";
import { TextView, ValueView } from "./value-view.tsx";

interface VersionViewProps {
  readonly of: Pick<OpenKey, "id" | "key">;
  readonly version: Head;
  readonly before?: Head | undefined;
}

export function VersionView({ of, version, before }: VersionViewProps): ReactNode {
  const name = bytesLine(of.key);
  const [text, earlier] = useMemo(() => [textOf(version), textOf(before)], [version, before]);
  if (version.value === undefined) return <p className="value-card muted">The key is deleted.</p>;
  if (version.file !== undefined) return <FileView id={of.id} file={version.file} name={name} />;
  if (text === undefined || earlier === undefined) return <ValueView bytes={version.value} name={name} />;
  return <Diff text={text} before={earlier} name={name} />;
}

function Diff({ text, before, name }: Readonly<Record<"text" | "before" | "name", string>>): ReactNode {
  const { data: code, isFetched } = useCodeMirror();
  const host = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (code === undefined) return undefined;
    const formatted = { text: formatJson(text), before: formatJson(before) };
    // Formatting would hide a change that is only in white space.
    const texts = formatted.text === formatted.before && text !== before ? { text, before } : formatted;
    const view = code.mountDiff(host.current!, { ...texts, label: `Changes of ${name}` });
    return () => view.destroy();
  }, [code, text, before, name]);
  return code === undefined ? (
    <div data-loading={isFetched ? undefined : ""}>
      <TextView text={text} name={name} />
    </div>
  ) : (
    <div ref={host} className="value-code" />
  );
}
