/**
 * The public API of `@lattice/app`: typed tables that work offline and merge, with live queries, undo and members.
 *
 * An app describes its tables with `defineApp` and `table`. The resulting `App` creates, joins or opens a `Team`, which
 * has the tables. The same code runs in a page and in Node: `package.json` resolves `#device` to the file for each
 * platform.
 */
export { peekAccountLink, peekInvite, takeAccountLink, takeInvite } from "#device";
export { problemOf } from "@lattice/handle";
export type {
  AccountDevice,
  AccountStatus,
  InviteInfo,
  InviteOptions,
  JoinProgress,
  KeeperInfo,
  KeeperOptions,
  Problem,
  Role,
  StoreHandle,
  TeamInfo,
} from "@lattice/handle";
export { LatticeError, type Advice } from "@lattice/model";
export { describeInvite, type InviteDescription } from "@lattice/model/internal/describe-invite";
export type { RowsClient } from "@lattice/rows/client";
export type { Live, Snapshot } from "@lattice/store/live";
export type { Account, PrivateTables, RecoverOptions } from "./account/account.ts";
export type { Activity, ActivityEntry } from "./activity/load-activity.ts";
export type { App, CreateOptions, JoinOptions, NewTeamOptions, OpenOptions, ResumeOptions } from "./app.ts";
export type {
  Circle,
  CircleAccess,
  CircleOf,
  CirclePerson,
  CircleRowOf,
  KeyHolder,
  TeamCircles,
} from "./circles/circle-types.ts";
export type { OpenText, RichText } from "./content/rich-text.ts";
export type { StoredFile } from "./content/stored-file.ts";
export { defineApp } from "./define-app.ts";
export type { DeletedRow, Orphan } from "./deleting/deleted-types.ts";
export { peekTeam } from "./devices/team-address.ts";
export { feedOf, type FeedOptions, type LiveFeed } from "./feeds/feed-of.ts";
export type { FeedSnapshot } from "./feeds/feed-source.ts";
export type { Changes, ChangesOptions, LiveUnread, UnreadRows } from "./news/news-types.ts";
export type { AppNotice, Notice, NoticeText } from "./notices/notice-types.ts";
export type { FormerMember, Me, Member, MemberDevice, Person, TeamPerson } from "./people/people.ts";
export type { Present } from "./people/presence.ts";
export type { EnablePushOptions, PushReason, PushStatus, TeamPush } from "./push/push-types.ts";
export { file, ref, richText, setOf, table, type Fields } from "./schema/fields.ts";
export type {
  FileField,
  RefField,
  RefOptions,
  RichTextField,
  SetField,
  TableDefinition,
  TableOptions,
} from "./schema/fields.ts";
export type {
  InvalidRow,
  NewRow,
  Query,
  Row,
  RowEdit,
  RowPatch,
  Total,
  Version,
  Where,
} from "./schema/row-types.ts";
export { between, order, type OrderField } from "./schema/order.ts";
export { storedAs } from "./schema/stored-as.ts";
export type { LiveRows, RowsSnapshot } from "./tables/live-rows.ts";
export { moveRow, type MoveRowOptions } from "./tables/move-row.ts";
export type { RowOf, Table } from "./tables/table.ts";
export type { AppSchema, Team, TeamEnd, TeamStatus } from "./team.ts";
export type { JsonStore } from "./types/json-store.ts";
export type { UndoScope } from "./writing/undo-scope.ts";
export type { UndoStep } from "./writing/undo-step.ts";
