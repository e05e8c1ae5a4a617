export { decodeNotice, type SealedNotice } from "./sealed-notice.ts";
export { checkNoticeText, type NoticeText } from "./notice-text.ts";
export { noticeIdOf, parcelFor } from "./parcel.ts";
export { openParcel } from "./open-parcel.ts";
export { sealNotice } from "./seal-notice.ts";
export { recipientOf, type Recipient } from "../wraps.ts";
export { NOTICE_LIFE_MS, PARCEL_BYTES_MAX } from "./limits.ts";
export { isAppUrl } from "./app-url.ts";
