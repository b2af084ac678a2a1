// The interface by which drills (fault experiments) and fault search (`azimuth explore`) run a user's program.
// real-program.ts implements it with child processes; tests supply their own.

/** A string is a command line for the shell. A list is an executable with its arguments. */
export type CommandLine = string | readonly string[];

export type Environment = Readonly<Record<string, string | undefined>>;

export interface ProgramSpec {
  readonly command: CommandLine;
  readonly folder: string;
  readonly environment: Environment;
  /** Whether the program reads this process's standard input, and its output is shown as well as captured. */
  readonly isInteractive?: boolean;
  /**
   * Whether signals reach only the program's own process group. That needs no search of the process table, and later
   * programs can use a daemon that this one has started, such as Gradle's. It has no effect on Windows.
   */
  readonly sparesDaemons?: boolean;
  /** Receives the output as it arrives. With it, the program's standard input is a pipe for `write`. */
  readonly onOutput?: (text: string, stream: "stdout" | "stderr") => void;
}

export interface ProgramExit {
  /**
   * Null if a signal ended the program, or if it is unknown. A program that could not be started has 127, as in a
   * shell.
   */
  readonly code: number | null;
  readonly signal: string | null;
  readonly stdout: string;
  /** Standard output and standard error, in the order of arrival. */
  readonly output: string;
}

/** The signals that ask a program to exit. */
export const stopSignals = ["SIGTERM", "SIGINT", "SIGQUIT", "SIGHUP", "SIGUSR1", "SIGUSR2", "SIGWINCH"] as const;
export type StopSignal = (typeof stopSignals)[number];

export function isStopSignal(signal: unknown): signal is StopSignal {
  return stopSignals.some((each) => each === signal);
}

/** Windows cannot freeze a process, so SIGSTOP and SIGCONT do nothing there. */
export type ProgramSignal = StopSignal | "SIGKILL" | "SIGSTOP" | "SIGCONT";

export interface RunningProgram {
  /** Resolves when the program's own process has ended. It never rejects. */
  readonly exit: Promise<ProgramExit>;
  /** Signals the program and every process that it started, also after its own exit. */
  signal(signal: ProgramSignal): void;
  /** Returns what the program has printed until now, as in `ProgramExit`. */
  readOutput?(): string;
  /** Whether the program or a process that it started is still running. */
  hasMembers?(): boolean;
  /** Writes to the standard input of a program with `onOutput`. The text is dropped if the program has closed it. */
  write?(text: string): void;
}

/** A program and every process that it has started. */
export interface ProcessTree {
  /** Returns the ids of the processes. Only a job object of Windows lists them. */
  listMembers?(): readonly number[];
  /** On Windows every signal kills, because a console program cannot be asked to exit. */
  signal(signal: ProgramSignal): void;
  hasMembers(): boolean;
}

export type StartProgram = (spec: ProgramSpec) => RunningProgram;

/** Returns the command as it would be typed in a shell. */
export function commandText(command: CommandLine): string {
  return typeof command === "string" ? command : command.map(shellWord).join(" ");
}

export function shellWord(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

/** For example "exited with code 1" or "was ended by SIGSEGV". */
export function exitText({ code, signal }: Pick<ProgramExit, "code" | "signal">): string {
  if (code === null && signal === null) return "exited";
  return code === null ? `was ended by ${signal}` : `exited with code ${code}`;
}

/** Returns the last lines of a program's output, without terminal colours. */
export function lastLines(output: string, count: number): string {
  return withoutColours(output)
    .trimEnd()
    .split("\n")
    .slice(-count)
    .map((line) => (line.length > lineLengthMax ? `${line.slice(0, lineLengthMax)}…` : line))
    .join("\n");
}

const lineLengthMax = 400;
const escapeSequence = new RegExp(`${String.fromCharCode(27)}\\[[\\d;?]*[A-Za-z]`, "g");

export function withoutColours(text: string): string {
  return text.replaceAll(escapeSequence, "").replaceAll("\r\n", "\n");
}
