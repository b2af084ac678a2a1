// Tests the parser for the output of Windows's `netstat -ano`.
import assert from "node:assert/strict";
import { test } from "node:test";
import { outsideInNetstat } from "../src/guard/real-connection-table.ts";

test("netstat's established connections to outside hosts are found, also if Windows translates the states", () => {
  const output = `
Active Connections

  Proto  Local Address          Foreign Address        State           PID
  TCP    0.0.0.0:135            0.0.0.0:0              LISTENING       888
  TCP    127.0.0.1:49670        127.0.0.1:8000         ESTABLISHED     4120
  TCP    192.168.1.5:49671      10.0.0.9:5432          ESTABLISHED     4120
  TCP    192.168.1.5:49672      203.0.113.7:587        ESTABLISHED     4120
  TCP    192.168.1.5:49673      203.0.113.7:587        TIME_WAIT       0
  TCP    192.168.1.5:49674      203.0.113.7:587        CLOSE_WAIT      4120
  TCP    192.168.1.5:49675      203.0.113.7:587        SYN_SENT        4120
  TCP    192.168.1.5:49676      203.0.113.8:25         HERGESTELLT     77
  TCP    192.168.1.5:49677      203.0.113.8:25         WARTEND         0
  TCP    [::]:135               [::]:0                 LISTENING       888
  TCP    [fe80::1%12]:49678     [fe80::2%12]:445       ESTABLISHED     4
  TCP    [2001:db8::5]:49679    [2001:db8::7]:443      ESTABLISHED     4120
  UDP    0.0.0.0:5353           *:*                                    2204
  UDP    0.0.0.0:61000          203.0.113.7:443                        2204
`;
  assert.deepEqual(outsideInNetstat(output.replaceAll("\n", "\r\n")), [
    { address: "203.0.113.7", port: 587, localPort: 49672, owner: "4120" },
    { address: "203.0.113.8", port: 25, localPort: 49676, owner: "77" },
    { address: "2001:db8::7", port: 443, localPort: 49679, owner: "4120" },
  ]);
});
