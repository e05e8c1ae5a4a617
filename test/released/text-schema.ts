/** A schema for a text field, without a library. */
export const text = {
  "~standard": { version: 1, vendor: "test", validate: (value: unknown) => ({ value: String(value) }) },
} as const;
