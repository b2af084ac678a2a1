// The validation rules for the request members of the PartiQL operations. member-order.ts has their order.
import type { ConstraintList } from "@azimuth/model/request-validation.ts";
import { batchStatementsMax, nextTokenLengthMax, statementLengthMax, transactItemsMax } from "../limits.ts";
import { failureImages, type AnyRequest, type Rule } from "./common-rules.ts";

export const text: Rule = (violations, { Statement }) => constrainText(violations, Statement, "statement");
export const parameters: Rule = (violations, { Parameters }) => violations.length(Parameters, "parameters", 1);
export const nextToken: Rule = (violations, { NextToken }) =>
  violations.length(NextToken, "nextToken", 1, nextTokenLengthMax);

export const ofBatch: Rule = (violations, { Statements }) =>
  constrainList(violations, Statements, "statements", batchStatementsMax);
export const ofTransaction: Rule = (violations, { TransactStatements }) =>
  constrainList(violations, TransactStatements, "transactStatements", transactItemsMax);

function constrainList(violations: ConstraintList, statements: unknown, member: string, countMax: number): void {
  if (!violations.required(statements, member)) return;
  violations.length(statements, member, 1, countMax);
  (statements as readonly AnyRequest[]).slice(0, countMax).forEach((statement, position) => {
    const path = `${member}.${position + 1}.member`;
    if (!violations.required(statement, path)) return;
    constrainText(violations, statement.Statement, `${path}.statement`);
    violations.length(statement.Parameters, `${path}.parameters`, 1);
    const { ReturnValuesOnConditionCheckFailure: onFailure } = statement;
    violations.oneOf(onFailure, `${path}.returnValuesOnConditionCheckFailure`, failureImages);
  });
}

function constrainText(violations: ConstraintList, statement: unknown, path: string): void {
  if (violations.required(statement, path)) violations.length(statement, path, 1, statementLengthMax);
}
