// The tests of faults.test.ts on a single-process cluster in memory.
import "./in-memory-setting.ts";
import "./faults.test.ts";
