// The error for an invalid file or row, with a message for the user. Readers throw it; an error in one row does not
// affect the others.
export class FileProblem extends Error {
  override readonly name = "FileProblem";
  /** The message for a user who cannot pass flags but can change the file. */
  readonly forFile: string;

  /** `remedy` says how to fix the problem: with command-line flags, or by changing the file. */
  constructor(cause: string, remedy?: { readonly flags: string; readonly file: string }) {
    super(remedy === undefined ? cause : `${cause}${remedy.flags}`);
    this.forFile = remedy === undefined ? cause : `${cause}${remedy.file}`;
  }
}

export function messageForFile(error: unknown): string {
  return error instanceof FileProblem ? error.forFile : (error as Error).message;
}

/** Quotes a text from a file, shortened for use in a message. */
export function shown(text: string): string {
  return text.length > 60 ? `${JSON.stringify(text.slice(0, 57)).slice(0, -1)}…"` : JSON.stringify(text);
}
