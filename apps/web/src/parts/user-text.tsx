/** Text that a member wrote. It has its own direction, and cannot reorder or push away the text around it. */
import type { ReactNode } from "react";
import { shownText } from "../text/shown-text.ts";

export interface UserTextProps {
  readonly text: string;
  /** Cuts it to one line. */
  readonly clip?: boolean | undefined;
}

export function UserText({ text, clip = false }: UserTextProps): ReactNode {
  const shown = shownText(text);
  return (
    <bdi className={clip ? "clip" : "break"} title={clip && shown.length > 24 ? shown : undefined}>
      {shown}
    </bdi>
  );
}
