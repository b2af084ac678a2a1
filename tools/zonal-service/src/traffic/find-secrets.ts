// Finds the secrets in variables, and in text such as a command, a response or a log. It goes by names and by the form
// of a value, so only masking may depend on it. docs/reference/secrets.md states the rules.
import { isCredentialName, isOrdinary, type Secrets } from "./secrets.ts";

/** The end of a name whose value is itself a secret, unlike that of `tokenType` or `SESSION_TABLE`. */
const secretName = new RegExp(
  "(pass(word|wd|phrase|code)?|_pwd?|secret|token|credential|auth(orization)?|signature|" +
    String.raw`^sig|jwt|csrf|salt|dsn|cookie|session(.?id)?|webhook(.?url)?|key.?base|` +
    String.raw`(api|access|private|auth|secret|signing|encryption|master|license|account).?key)s?(_?\d+)?$`,
  "i",
);
/** These name a position or an item. */
const publicName = /(next|page|pagination|continuation|idempotency|partition|sort|hash|range|primary).?(token|key)$/i;
const urlLogin = /:\\?\/\\?\/([^\s/:@"]{0,256})(?::([^\s/"]{1,512}))?@/g;
/** A generated password may have a slash. A client then rejects the URL, and quotes it. Digits alone are a port. */
const passwordWithSlash = /^[\w+:-]+:\/\/[^\s/:@]*:(?!(?:\d+|\$\{?\w+\}?)[/?])([^\s@/]*\/[^\s@]*)@/;
/** A shorter word under the name of a secret is a choice, as in `SESSION=database`. */
const plainKeyLengthMin = 9;
const bearer = /\bBearer ([\w.~+/-]{8,}=*)|(?<![\w-])(eyJ[\w-]{8,}\.[\w-]{8,}\.[\w-]{8,})/g;
/** The start of `--name value`, `name=value` or `"name": "value"`. */
const label = /(?<![\w-])(?:--([\w-]{3,64}) +|([\w-]{3,64})\\?["']? ?[:=] ?\[?)/g;
const labelledValue = /"((?:[^"\\\n]|\\.){1,4096})"|'([^'\n]{1,4096})'|(?:\\")?([^\s"'`\\&;,<>()[\]]{1,4096})/y;
/** A placeholder, a variable of the shell, a mask, a digest, a path or a date. */
const notLiteral =
  /^\{|\{[\w.-]+\}|^\$[{(]|^\$[A-Z_\d]+$|\*\*\*|^#[\da-z]{8}$|^[.~]*\/[a-z_.-]+(\/|$)|^\d{4}-\d\d-\d\d/;
const randomRun = /[A-Za-z\d]{20,}/g;
/** The end of a name whose value is a secret even if it is a plain word, unlike that of `DESKTOP_SESSION`. */
const passwordName = /(pass(word|wd|phrase|code)?|_pwd?|secret|token|(api|secret|private|signing).?key)(_?\d+)?$/i;
/** The end of a name whose value is a setting, unless it is a URL or a command with a secret within. */
const settingName = new RegExp(
  "(^|[_.-])(tables?|index|queue|topic|stream|bucket|arn|name|prefix|region|zone|host|domain|endpoint|ur[il]|path|dir|" +
    "file|env|stage|mode|level|version|image|model|format|timeout|ttl|locale|lang|tz|algorithm|options|opts)$",
  "i",
);
const switchValue = /^(true|false|yes|no|on|off|none|null|enabled|disabled|required|optional|\d{1,3})$/i;
/**
 * A URL, a path, a host or a file, an email address, a colour, a quantity, a time, a reference to a variable, a media
 * type or the name of an error.
 */
const settingValue = new RegExp(
  String.raw`^[a-z][\w+:-]*://|^([.~]+/|/[a-z_.-]+(/|$)|/[A-Z][a-z]+/|[A-Z]:\\)|^([\w.+-]+@)?[\w/.-]+\.[a-z]{1,12}$|^[a-z\d.-]+:\d{2,5}$|` +
    String.raw`^#[\da-fA-F]{6,8}$|^[\d.]{1,12} ?[a-zA-Z%]{1,7}$|^[\d\s*/,:.TZ+-]{1,19}$|` +
    String.raw`^\d{4}-\d\d-\d\dT|^\$\{?\w+\}?$|` +
    String.raw`^(application|text|image|multipart)/[a-z.+-]+(; ?charset=[\w-]+)?$|^([A-Z][a-z]+)+(Exception|Error)$`,
);
const uuid = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/gi;
/** A word of a command that is a path, whose folders may have random names. */
const pathWord = /(?<![^\s"'=])([.~]*\/|[A-Z]:\\|file:)[^\s"']*/g;

/** The secrets that a name or a place shows, and the values that only have the form of one. */
export interface Found {
  readonly given: readonly string[];
  readonly presumed: readonly string[];
}

/** Returns the secrets in NAME=VALUE, as a user gives it to a program. */
export function secretsInVariable(variable: string): readonly string[] {
  const [name = "", value = ""] = variable.split(/=(.*)/s);
  // AWS issues no such key, and a dummy such as "testing" may also be a part of the command.
  if ((name.startsWith("AWS_") && isOrdinary(value)) || switchValue.test(value)) return [];
  const isSecret = isSecretName(name) || (isCredentialName(name) && !isOrdinary(value));
  const random = value.match(randomRun)?.filter((run) => /\d[A-Za-z]+\d/.test(run)) ?? [];
  const named = /\{(services|env)\./.test(value) ? [] : [...(isSecret ? [value] : []), ...namedSecrets(name, value)];
  return [...named, ...random, ...secretsInCommand(value)];
}

/** Returns those in an inherited variable, most of which have nothing to do with the program. */
export function secretsInInherited(name: string, value: string): Found {
  const isSetting = settingName.test(name) && !isSecretName(name);
  return {
    given: [...(notLiteral.test(value) ? [] : namedSecrets(name, value)), ...secretsInOutput(value)],
    presumed:
      isSetting || /^(npm|AZIMUTH)_/.test(name)
        ? []
        : (value.replaceAll(pathWord, "").match(randomRun) ?? []).filter(looksRandom),
  };
}

/** Returns those in a variable of a `.env` file, where every value counts unless it has the form of a setting. */
export function secretsInEnvFile(name: string, value: string): Found {
  const given = [...namedSecrets(name, value), ...secretsInCommand(value)];
  if (value.includes("://")) {
    const password = passwordWithSlash.exec(value)?.slice(1) ?? [];
    return { given: [...given, ...password], presumed: randomWordsIn(value.replace(/:\/\/[^/?]*/, " ")) };
  }
  const isPlainKey = isSecretName(name) && !name.startsWith("AWS_") && value.length >= plainKeyLengthMin;
  if (isOrdinary(value) && isPlainKey) return { given, presumed: [value] };
  if (isOrdinary(value) || (settingName.test(name) && !isCredentialName(name))) return { given, presumed: [] };
  const isSetting = settingValue.test(value) || settingName.test(name);
  return {
    given,
    presumed: [...(isSetting ? [] : [value]), ...randomWordsIn(isSetting ? value.replaceAll(pathWord, "") : value)],
  };
}

/** Returns the value if the name is that of a secret, and the password of a login. */
function namedSecrets(name: string, value: string): readonly string[] {
  if (/(^|[_-])(login|auth|credentials|user)$/i.test(name) && /^[\w.@-]+:(?!\/\/)\S+$/.test(value)) {
    return [value.slice(value.indexOf(":") + 1)].filter((password) => !notLiteral.test(password));
  }
  const isPlain = isOrdinary(value) || value.length < 6;
  const isPassword = passwordName.test(name) && !name.startsWith("AWS_") && !switchValue.test(value);
  return isSecretName(name) && (!isPlain || isPassword) ? [value] : [];
}

/** Returns those in the command of a program. A word of a list may have spaces, quotes and any other character. */
export function secretsInWords(command: string | readonly string[]): Found {
  const words = typeof command === "string" ? [] : command;
  const text = typeof command === "string" ? command : command.join(" ");
  const values = words.flatMap((word, position) => {
    const flag = /^--(?!no-)([\w-]+)$/.exec(words[position - 1] ?? "")?.[1];
    const [, name = flag, value = word] =
      /^(?:--|-D)?([\w.-]+)=(?!=*$)(.*)$/s.exec(flag && isSecretName(flag) ? "" : word) ?? [];
    return name === undefined || value.startsWith("--") || notLiteral.test(value) ? [] : namedSecrets(name, value);
  });
  const logins = [...text.matchAll(/(?<!\S)(?:-u|--user|--login|--auth)[ =]["']?([^\s"']+)/g)].flatMap(
    ([, login = ""]) => (/^\d+:\d+$/.test(login) ? [] : namedSecrets("login", login)),
  );
  return {
    given: [...values, ...logins, ...secretsInCommand(text)],
    presumed: randomWordsIn(text.replaceAll(pathWord, "").replaceAll(uuid, "")),
  };
}

/** Returns the words that have a random part, such as `sk_live_4eC39HqLyjWD`, and those parts. */
function randomWordsIn(text: string): readonly string[] {
  return (text.match(/[\w+-]{8,}/g) ?? []).flatMap((word) => {
    const runs = word.split(/[_+-]/).filter(looksRandom);
    return runs.length === 0 && word.match(uuid) === null ? [] : [word, ...runs];
  });
}

/** Whether letters and digits, or small and capital letters, alternate more often than in a name. */
export function looksRandom(run: string): boolean {
  const changes = run.match(/\d(?=[A-Za-z])|[A-Za-z](?=\d)|[a-z](?=[A-Z])/g)?.length ?? 0;
  return (changes >= 5 && changes >= run.length / 3) || (run.length >= 16 && /\d[A-Za-z]+\d/.test(run) && changes >= 4);
}

/** Returns those in a command or a URL. */
export function secretsInCommand(text: string): readonly string[] {
  return [...loginsIn(text), ...labelledIn(text)];
}

/** Returns those in a response or a log, where the words after "password:" are usually a message. */
export function secretsInOutput(text: string): readonly string[] {
  const isMessage = (value: string): boolean => isOrdinary(value) || / |:$|(Exception|Error)$/.test(value);
  return [...loginsIn(text), ...labelledIn(text).filter((value) => !isMessage(value))];
}

/** Returns a response or a log without the known secrets and its own, which it adds. */
export function maskOutput(text: string, secrets: Secrets): string {
  secrets.addSeen(secretsInOutput(text));
  return secrets.removeFrom(text);
}

function isSecretName(name: string): boolean {
  return (secretName.test(name) || /(^|_)(KEYS?|PAT)(_?\d+)?$/.test(name)) && !publicName.test(name);
}

/** A URL without a password may have a token as its user. */
function loginsIn(text: string): readonly string[] {
  return [
    ...[...text.matchAll(urlLogin)].flatMap(([, user = "", password]) => password ?? (isOrdinary(user) ? [] : user)),
    ...[...text.matchAll(bearer)].map(([whole, token = whole]) => token).filter((token) => !isOrdinary(token)),
  ].filter((value) => !notLiteral.test(value));
}

function labelledIn(text: string): readonly string[] {
  return [...text.matchAll(label)].flatMap(({ 0: start, 1: flag = "", 2: name = flag, index }) => {
    const isKeyInQuery = start === "key=" && /[?&]/.test(text[index - 1] ?? "");
    if (!isKeyInQuery && (!isSecretName(name) || flag.startsWith("no-"))) return [];
    labelledValue.lastIndex = index + start.length;
    const [, double, single, bare = ""] = labelledValue.exec(text) ?? [];
    const value = double?.replaceAll(/\\(["\\/])/g, "$1") ?? single ?? bare.replace(/(?<!\{.*)[.}…]$/, "");
    return notLiteral.test(value) || /^(--|Bearer$|$)/.test(value) || switchValue.test(value) ? [] : value;
  });
}
