// Builds what the guest login gets of a response: a copy with only the members that are listed. The type check demands
// a decision on each member of the response's type, and at run time any other member is dropped.

/** Returns the part of a value that a guest may see. It keeps the type, so that a guest's page needs no other code. */
export type Projection<Value> = (value: Value) => Value;

type Plain = string | number | boolean | null | undefined;
type NameOf<Value> = Value extends unknown ? keyof Value & string : never;
type Member<Value, Name> = Value extends unknown ? (Name extends keyof Value ? Value[Name] : never) : never;
type Element<Value> = Value extends readonly (infer Each)[] ? Each : NonNullable<Value>;
type Words<Text> = Text extends `${infer First} ${infer Rest}` ? First | Words<Rest> : Text;

/** The names of the members that are plain values, or lists of them. */
type PlainName<Value> = {
  [Name in NameOf<Value>]: Member<Value, Name> extends Plain | readonly Plain[] ? Name : never;
}[NameOf<Value>];

/** A function for a member or for each of its elements, or the value that a guest gets instead. */
type Rule<Given, Owner> = ((value: Element<Given>, owner: Owner) => Element<Given>) | { readonly instead: Given };

/** The rules for the members that are not shown as they are. It cannot be met if a shown name is no plain member. */
type Rules<Value, Shown> = { readonly [Name in Exclude<NameOf<Value>, Shown>]: Rule<Member<Value, Name>, Value> } & {
  readonly [Name in Exclude<Shown & string, PlainName<Value> | "">]: "is not a plain member";
};

/** The rule for an optional member that a guest does not get. */
export const hidden = { instead: undefined };

/** The projection of what is the same for every cluster, such as the page's files, or is built without keys. */
export function unfiltered<Value>(value: Value): Value {
  return value;
}

/** Returns a projection. `shown` has the names of the members that stay as they are, separated by spaces. */
export function only<Value, const Shown extends string>(
  shown: Shown | readonly Shown[],
  ...[rules]: NoInfer<object extends Rules<Value, Words<Shown>> ? [] : [Rules<Value, Words<Shown>>]>
): Projection<Value> {
  const names = new Set([shown].flat().flatMap((text) => text.split(" ")));
  const ruleByName = new Map(Object.entries(rules ?? {}) as [string, Rule<unknown, Value>][]);
  return (value) => {
    const copy: Record<string, unknown> = {};
    for (const [name, member] of Object.entries(value as object)) {
      const rule = ruleByName.get(name);
      const kept = rule === undefined ? (names.has(name) ? plain(member) : undefined) : apply(rule, member, value);
      if (kept !== undefined) copy[name] = kept;
    }
    return copy as Value;
  };
}

/** The responses of other processes are not validated, so an object can stand where the type has a plain value. */
function plain(member: unknown): unknown {
  const isPlain = (each: unknown) => typeof each !== "object" || each === null;
  return isPlain(member) || (Array.isArray(member) && member.every(isPlain)) ? member : undefined;
}

function apply<Owner>(rule: Rule<unknown, Owner>, member: unknown, owner: Owner): unknown {
  if (typeof rule !== "function") return rule.instead;
  const project = (each: unknown) => (each === null || each === undefined ? each : rule(each, owner));
  return Array.isArray(member) ? member.map(project) : project(member);
}

/** The projection of a dictionary whose names and plain values a guest may see, such as counts by their cause. */
export function dictionary<Value extends Readonly<Record<string, Plain>>>(value: Value): Value {
  return Object.fromEntries(Object.entries(value).filter(([, member]) => plain(member) !== undefined)) as Value;
}
