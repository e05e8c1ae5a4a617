/** The public types of notices: short texts that only their recipients can read. */
import type { Person } from "../people/people.ts";

/** What {@link Team.notify} sends. All four texts together may have about 1,000 bytes. */
export interface NoticeText {
  readonly title: string;
  readonly body?: string | undefined;
  /** What a click opens: a path of the app, such as `/tasks/7`. It may also begin with `?` or `#`. */
  readonly url?: string | undefined;
  /** A notification replaces the shown one that has the same tag. */
  readonly tag?: string | undefined;
}

/** What {@link Team.onNotice} reports. */
export interface Notice extends NoticeText {
  /** The same on all devices of its recipients. */
  readonly id: string;
  /** The sender, who has signed it. */
  readonly from: Person;
  /** When it was sent, which may be up to a day ago. */
  readonly written: Date;
}

/** What {@link App.onNotice} reports. The team need not be open, so the sender has only an id and a name. */
export interface AppNotice extends Omit<Notice, "from"> {
  readonly from: Pick<Person, "id" | "name">;
  /** The team in which it was sent. Its `url` leads to a page of that team. */
  readonly team: { readonly id: string; readonly name: string };
}
