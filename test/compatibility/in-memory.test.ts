// The compatibility suite on a single-process cluster in memory.
import "../cluster/in-memory-setting.ts";
import "./compatibility.test.ts";
