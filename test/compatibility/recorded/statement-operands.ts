// Operands in the WHERE of a statement: which are refused, and which fault is told first.
import { tables } from "../harness.ts";
import { answers, type Recorded, type Row } from "./recorded.ts";

const where = (what: string, condition: string, answer: Recorded): Row =>
  [what, "ExecuteStatement", { Statement: `SELECT pk FROM "${tables.SS}" WHERE ${condition}` }, answer];
const repeated = (operator: string, path: string): string =>
  "The first operand must be distinct from the remaining operands for this operator or function; " +
  `operator: ${operator}, first operand: [${path}]`;
const wrongType = (operator: string, type: string): string =>
  `Incorrect operand type for operator or function; operator or function: ${operator}, operand type: ${type}`;
const choices = "0, ".repeat(100);

answers("operands of a WHERE", [
  where("a path among its own choices", "x IN [1, x]", repeated("IN", "x")),
  where("a path as its own bound", "m.x BETWEEN 1 AND m.x", repeated("BETWEEN", "m, x")),
  where("another path among the choices", "pk = 'none' AND x IN [y, y]", { Items: [] }),
  where("a repeated path before the count of its choices", `x IN [${choices}x]`, repeated("IN", "x")),
  where("a wrong type before too many choices", `y < true AND x IN [${choices}1]`, wrongType("<", "BOOL")),
  where("too many choices before a wrong type", `x IN [${choices}1] AND y < true`,
    "The IN operator is provided with too many operands; number of operands: 101"),
  where("a size after AND", "x = 1 AND size(y)", wrongType("AND", "N")),
  where("a size before OR", "size(y) OR x = 1", wrongType("OR", "N")),
  where("a size after NOT", "NOT size(y)", wrongType("NOT", "N")),
]);
