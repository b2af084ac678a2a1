// The rules for tags that alarms, scalable targets and event source mappings share. Each service supplies its own
// error.

export type Tags = Readonly<Record<string, string>>;

export interface TagChange {
  readonly added?: Tags;
  readonly removed?: readonly string[];
}

/** Creates the service's error. `isTooMany`: the tags are valid but exceed the limit. */
export type TagError = (message: string, isTooMany?: boolean) => Error;

const tagsMax = 50;
const keyLengthMax = 128;
const valueLengthMax = 256;

/** Reads a member that is a map of tags; an absent member has none. */
export function readTags(given: unknown, error: TagError): Tags {
  if (given === undefined || given === null) return {};
  if (typeof given !== "object" || Array.isArray(given)) throw error("Tags must be a map of strings.");
  for (const [key, value] of Object.entries(given)) {
    if (key.length < 1 || key.length > keyLengthMax || typeof value !== "string" || value.length > valueLengthMax) {
      throw error(`A tag has a key of 1 to ${keyLengthMax} characters and a value of at most ${valueLengthMax}.`);
    }
    if (/^aws:/i.test(key)) throw error("Tag keys that begin with aws: are reserved.");
  }
  return changeTags({}, { added: given as Tags }, error);
}

export function readTagKeys(given: unknown, error: TagError): readonly string[] {
  if (Array.isArray(given) && given.every((key) => typeof key === "string")) return given;
  throw error("TagKeys must be a list of strings.");
}

export function changeTags(before: Tags | undefined, { added, removed = [] }: TagChange, error: TagError): Tags {
  const gone = new Set(removed);
  const entries = Object.entries({ ...before, ...added }).filter(([key]) => !gone.has(key));
  if (entries.length > tagsMax) throw error(`A resource can have at most ${tagsMax} tags.`, true);
  return Object.fromEntries(entries);
}
