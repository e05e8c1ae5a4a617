/** The choices of a user about one import. Each is the flag of the same name in the command's reference. */
export interface ImportOptions {
  readonly format: "csv" | "tsv" | "jsonl";
  readonly encoding?: string | undefined;
  readonly delimiter?: string | undefined;
  /** The number of the line with the names of the columns, or 0 if there is none. */
  readonly header?: number | undefined;
  readonly skipLine?: readonly number[];
  readonly skipInvalid?: boolean;

  readonly decimal?: "point" | "comma" | "keep" | undefined;
  readonly dateOrder?: "dmy" | "mdy" | "ymd" | "ydm" | undefined;
  /** The first of the hundred years that two digits may stand for. */
  readonly yearsFrom?: number | undefined;
  readonly text?: readonly string[];
  readonly number?: readonly string[];
  readonly missing?: readonly string[];
  readonly converted?: "keep" | "store" | undefined;

  readonly key?: string | undefined;
  readonly value?: string | undefined;
  readonly prefix?: string | undefined;
  readonly new?: boolean;
  readonly addAll?: boolean;
  readonly overwrite?: boolean;
  readonly preferFile?: boolean;
  readonly deleteOthers?: boolean;

  /** Returns the words by which the user knows an option, such as a flag or the label of a control. */
  readonly nameOption: (option: OptionName, value?: string | number) => string;
}

export type OptionName = Exclude<keyof ImportOptions, "nameOption">;

/** Why a line cannot be imported. */
export interface Fault {
  readonly line: number;
  /** One clause with the cell, the cause and the remedy. It does not name the line. */
  readonly text: string;
}
