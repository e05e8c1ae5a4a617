/** Shows a value as what it is. Nothing in it can run: markup is text, and images have types without scripts. */
import { useEffect, useMemo, useState, type ReactNode } from "react";
import { Icon } from "../parts/icon.tsx";
import { writeBytes } from "../text/bytes-text.ts";
import { sizeText } from "../text/numbers.ts";
import { shownText } from "../text/shown-text.ts";
import { jsonTokens, layOut } from "./json-text.ts";
import { kindOf } from "./value-kind.ts";
import "./value.css";

/** Longer JSON has no colors, because each token is an element. */
const COLORED_TOKEN_COUNT_MAX = 10_000;
const HEX_BYTES_MAX = 64;
/** Characters that are invisible or that reorder the text around them. */
const HIDDEN = /\r(?!\n)|[\u000c\u001b\u007f-\u009f\u2028-\u202e\u2066-\u2069]/g;

interface ValueViewProps {
  readonly bytes: Uint8Array;
  /** The key, for screen readers. */
  readonly name: string;
}

export function ValueView({ bytes, name }: ValueViewProps): ReactNode {
  const found = useMemo(() => kindOf(bytes), [bytes]);
  if (bytes.length === 0) return <p className="value-card muted">The value is empty.</p>;
  if (found.kind === "text") return <TextView text={found.text} name={name} />;
  if (found.kind === "image") return <ImageView {...found} bytes={bytes} name={name} />;
  return (
    <FileCard label={found.label} size={bytes.length}>
      {bytes.length > HEX_BYTES_MAX ? undefined : <code>{writeBytes(bytes, "hex")}</code>}
    </FileCard>
  );
}

export function TextView({ text, name }: Readonly<Record<"text" | "name", string>>): ReactNode {
  const json = useMemo(() => {
    const tokens = jsonTokens(text);
    if (tokens === undefined) return undefined;
    const parts = layOut(tokens).map(visible);
    if (tokens.length > COLORED_TOKEN_COUNT_MAX) return parts.join("");
    return parts.map((part, at) =>
      /^[\s{}[\],:]/.test(part) ? (
        part
      ) : (
        <bdi
          key={at}
          className={parts[at + 1] === ":" ? "json-name" : part[0] === '"' ? "json-string" : "json-literal"}
        >
          {part}
        </bdi>
      ),
    );
  }, [text]);
  return (
    <pre
      className={json === undefined ? "value-text value-prose" : "value-text"}
      dir={json === undefined ? "auto" : "ltr"}
      role="group"
      tabIndex={0}
      aria-label={`Value of ${name}`}
    >
      {json ?? visible(text)}
    </pre>
  );
}

function visible(text: string): string {
  return text.replace(HIDDEN, shownText);
}

function ImageView(props: ValueViewProps & Readonly<Record<"type" | "label", string>>): ReactNode {
  const { bytes, name, type, label } = props;
  const [url, setUrl] = useState<string>();
  const [brokenUrl, setBrokenUrl] = useState("");
  const [pixels, setPixels] = useState("");
  useEffect(() => {
    const made = URL.createObjectURL(new Blob([bytes as Uint8Array<ArrayBuffer>], { type }));
    setUrl(made);
    return () => URL.revokeObjectURL(made);
  }, [bytes, type]);
  if (url === brokenUrl) {
    return (
      <FileCard label={label} size={bytes.length}>
        This browser cannot show it.
      </FileCard>
    );
  }
  return (
    <figure className="value-image" data-loading={pixels === "" ? "" : undefined}>
      <img
        src={url}
        alt={`Preview of ${name}`}
        onLoad={({ currentTarget: image }) => setPixels(`, ${image.naturalWidth} × ${image.naturalHeight}`)}
        onError={() => setBrokenUrl(url!)}
      />
      <figcaption className="muted">
        {label}
        {pixels}, {sizeText(bytes.length)}
      </figcaption>
    </figure>
  );
}

interface FileCardProps {
  readonly label: string;
  readonly size: number | bigint;
  readonly children?: ReactNode;
}

export function FileCard({ label, size, children }: FileCardProps): ReactNode {
  return (
    <div className="value-card">
      <Icon name="file" />
      <div>
        <strong>{label}</strong>, {sizeText(size)}
        {children === undefined ? null : <p className="muted">{children}</p>}
      </div>
    </div>
  );
}
