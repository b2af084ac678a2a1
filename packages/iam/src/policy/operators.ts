// The condition operators: how one value of a policy is compared with one value of a request. A value that is not of
// the operator's type matches nothing. Source: IAM User Guide, "IAM JSON policy elements: Condition operators".
import ipaddr from "ipaddr.js";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import { compareNumbers, parseNumber } from "@azimuth/model/number.ts";
import { arnMatcher, fill, wildcardMatcher, type Matcher, type Template } from "./patterns.ts";

export interface Operator {
  /** `template` is the text with its variables, for the operators that take them. */
  readonly compile: (text: string, template: Template) => Matcher;
  /** Whether the operator is true when no value of the policy matches. */
  readonly isNegated: boolean;
}

type Compile = Operator["compile"];
type Entry = readonly [name: string, operator: Operator];

const dateForm = /^\d{4}-\d\d(?:-\d\d(T\d\d:\d\d(?::\d\d(?:\.\d+)?)?(Z|[+-]\d\d:\d\d)?)?)?$/;

const equal: Compile = (_, template) => (value, keys) => value === fill(template, keys);
const equalInAnyCase: Compile = (_, template) => (value, keys) =>
  value.toLowerCase() === fill(template, keys)?.toLowerCase();

export const operatorByName: ReadonlyMap<string, Operator> = new Map([
  ...pair("StringEquals", "StringNotEquals", equal),
  ...pair("StringEqualsIgnoreCase", "StringNotEqualsIgnoreCase", equalInAnyCase),
  ...pair("StringLike", "StringNotLike", (_, template) => wildcardMatcher(template)),
  ...pair("ArnEquals", "ArnNotEquals", (_, template) => arnMatcher(template)),
  ...pair("ArnLike", "ArnNotLike", (_, template) => arnMatcher(template)),
  ...pair("IpAddress", "NotIpAddress", withinNetwork),
  ...ordered("Numeric", numberIn, compareNumbers),
  ...ordered("Date", timeIn, (left, right) => left - right),
  plain("Bool", equalInAnyCase),
  plain("BinaryEquals", (text) => (value) => Buffer.from(value, "base64").equals(Buffer.from(text, "base64"))),
]);

function plain(name: string, compile: Compile): Entry {
  return [name, { compile, isNegated: false }];
}

function pair(name: string, negation: string, compile: Compile): readonly Entry[] {
  return [plain(name, compile), [negation, { compile, isNegated: true }]];
}

function ordered<Value>(
  type: string,
  read: (text: string) => Value | undefined,
  compare: (left: Value, right: Value) => number,
): readonly Entry[] {
  const where =
    (holds: (order: number) => boolean): Compile =>
    (text) => {
      const limit = read(text);
      return (value) => {
        const given = read(value);
        return limit !== undefined && given !== undefined && holds(compare(given, limit));
      };
    };
  return [
    ...pair(
      `${type}Equals`,
      `${type}NotEquals`,
      where((order) => order === 0),
    ),
    plain(
      `${type}LessThan`,
      where((order) => order < 0),
    ),
    plain(
      `${type}LessThanEquals`,
      where((order) => order <= 0),
    ),
    plain(
      `${type}GreaterThan`,
      where((order) => order > 0),
    ),
    plain(
      `${type}GreaterThanEquals`,
      where((order) => order >= 0),
    ),
  ];
}

/** Keeps all 38 digits, because partition keys are compared with these operators. */
export function numberIn(text: string): string | undefined {
  try {
    return parseNumber(text);
  } catch (error) {
    if (error instanceof DynamoDbException) return undefined;
    throw error;
  }
}

/** Seconds since 1970, or ISO 8601, in UTC unless it names a zone. */
export function timeIn(text: string): number | undefined {
  if (/^\d+$/.test(text)) return Number(text) * 1000;
  const [date, clock, zone] = dateForm.exec(text) ?? [];
  const time = date === undefined ? NaN : Date.parse(clock !== undefined && zone === undefined ? `${date}Z` : date);
  return Number.isNaN(time) ? undefined : time;
}

function withinNetwork(text: string): Matcher {
  const range = text.includes("/") ? text : `${text}/${text.includes(":") ? 128 : 32}`;
  if (!ipaddr.isValidCIDR(range)) return () => false;
  const [network, bits] = ipaddr.parseCIDR(range);
  return (value) => {
    const address = addressIn(value);
    return address?.kind() === network.kind() && address.match(network, bits);
  };
}

export function addressIn(text: string): ipaddr.IPv4 | ipaddr.IPv6 | undefined {
  return /[.:]/.test(text) && ipaddr.isValid(text) ? ipaddr.parse(text) : undefined;
}
