// The inputs that the console derives from an experiment's file. The text is the only lasting state: an input replaces
// its range of the text, and after any other edit the console derives the inputs again.
import { useRef, useState } from "preact/hooks";
import type { FormField } from "../../src/experiments/experiment-form.ts";
import { useQuery } from "../store.ts";
import type { OpenFile } from "./use-file.ts";

interface Input extends FormField {
  readonly value: string;
  readonly isWide: boolean;
  readonly change: (value: string) => void;
}

export interface Form {
  /** The name and the description in the file; empty until the console has read them. */
  readonly name: string;
  readonly question: string;
  readonly inputs: readonly Input[];
  /** Whether the inputs are those of an earlier text, which they would restore. */
  readonly isOutdated: boolean;
  /** The reason why there are no inputs. */
  readonly note: string;
}

/** What the inputs have changed in the text `base`, by their positions, and the resulting `text`. */
interface Edits {
  readonly base: string;
  readonly valueByPosition: ReadonlyMap<number, string>;
  readonly text: string;
}

/** The longest value and label that fit into half a row. */
const narrowLengthMax = { value: 12, label: 19 };

export function useForm({ text, edit }: OpenFile): Form {
  const [typed, setTyped] = useState<Edits>();
  const edits = typed?.text === text ? typed : { base: text, valueByPosition: new Map<number, string>(), text };
  const query = useQuery("POST /api/experiments/form", { text: edits.base }, { keepsPrevious: true });
  const shown = useRef(edits);
  if (!query.isLoading) shown.current = edits;
  const { name = "", question = "", fields = [] } = query.data ?? {};
  const inputs = fields.map((field, position): Input => {
    const { base, valueByPosition } = shown.current;
    const first = base.slice(field.from, field.to);
    return {
      ...field,
      value: valueByPosition.get(position) ?? first,
      isWide: first.includes(",") || first.length > narrowLengthMax.value || field.label.length > narrowLengthMax.label,
      change(value) {
        const values = new Map(shown.current.valueByPosition).set(position, value);
        shown.current = { base, valueByPosition: values, text: withValues(base, fields, values) };
        setTyped(shown.current);
        edit(shown.current.text);
      },
    };
  });
  const note = query.isLoading ? "Loading…" : (query.error?.message ?? "The file has no readable values.");
  return { name, question, inputs, isOutdated: query.isLoading, note };
}

function withValues(base: string, fields: readonly FormField[], valueByPosition: Edits["valueByPosition"]): string {
  return [...valueByPosition]
    .map(([position, value]) => ({ ...fields[position]!, value }))
    .sort((one, other) => other.from - one.from)
    .reduce((text, { from, to, value }) => text.slice(0, from) + value + text.slice(to), base);
}

export function ExperimentFields({ form: { inputs, isOutdated, note } }: { readonly form: Form }) {
  return (
    <div id="experiment-fields">
      {inputs.length === 0 && <p class="quiet">{note}</p>}
      {[...Map.groupBy(inputs, ({ group }) => group)].map(([group, members]) => (
        <fieldset key={group}>
          <legend>{group}</legend>
          {members.map(({ label, value, isWide, change }, position) => (
            <label key={position} class={isWide ? "is-wide" : undefined}>
              <span>{label}</span>
              <input
                value={value}
                readOnly={isOutdated}
                required
                spellcheck={false}
                autocapitalize="off"
                onInput={(event) => change(event.currentTarget.value)}
              />
            </label>
          ))}
        </fieldset>
      ))}
    </div>
  );
}
