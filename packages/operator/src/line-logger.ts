// The logger of the host agent, which writes its few lines as JSON on standard output. The agent starts
// before everything else of a local cluster, so it does not load the logging library that the other processes
// use; the lines have the same form.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { stackOf, unexpectedMessage, type LogFields, type Logger } from "@azimuth/foundation/logger.ts";

export function createLineLogger(clock: Clock, write: (line: string) => void, fields: LogFields): Logger {
  const line = (level: string) => (message: string, more: LogFields = {}): void => {
    const timestamp = new Date(clock.wallNow()).toISOString();
    write(`${JSON.stringify({ timestamp, level, message, ...fields, ...more })}\n`);
  };
  return {
    isDebugging: true,
    debug: line("debug"),
    info: line("info"),
    warn: line("warn"),
    error: line("error"),
    unexpected: (source, error, more) => line("error")(unexpectedMessage, { ...more, source, error: stackOf(error) }),
    child: (more) => createLineLogger(clock, write, { ...fields, ...more }),
  };
}
