// Makes the values that the user of a journey invents, such as an email address. Each has the form that the drill file
// names, so that the service's validation accepts it.
import { createSeededRandom, type Random } from "@azimuth/foundation/random.ts";
import type { FreshSpec } from "../spec.ts";

const [letters, digits] = ["abcdefghijklmnopqrstuvwxyz", "0123456789"];
const [minuteMs, dayMinutes] = [60_000, 1_440];
/** These days are in the future whenever a seed is repeated. */
const [firstDayMs, days] = [Date.UTC(2100, 0), 2_500_000];
/** The distance between the days of successive users. It is coprime to `days`, and its golden ratio spreads them. */
const dayStep = 1_545_083;

/** A user's {id}, and their position among all users (`Arrivals.ordinalOf`). */
interface User {
  readonly user: string;
  readonly ordinal: number;
}

export function freshValueOf(spec: FreshSpec, { user, ordinal, name }: User & { name: string }): string | number {
  const [{ form, length = 16 }, random] = [spec, createSeededRandom(`${user} ${name}`)];
  const draw = (alphabet: string, count: number): string =>
    Array.from({ length: count }, () => alphabet.charAt(random.integer(alphabet.length))).join("");
  switch (form) {
    case "uuid":
      return uuidOf(random);
    case "email":
      return `${draw(letters, 12)}@example.com`;
    // It has ten digits, and fits a signed 32-bit integer.
    case "number":
      return 1e9 + random.integer(1e9);
    case "date":
      return timeOf({ user, ordinal }, (spec.length ?? 0) * dayMinutes).slice(0, "2100-01-01".length);
    case "time":
      return timeOf({ user, ordinal }, spec.length ?? 0).slice(0, "2100-01-01T00:00".length);
    case "text":
      return draw(letters, length);
    case "capitals":
      return draw(letters.toUpperCase(), length);
    case "hex":
      return draw(`${digits}abcdef`, length);
    case "digits":
      return draw(digits.slice(1), 1) + draw(digits, length - 1);
    case "password":
      return `${draw(letters.toUpperCase(), 1)}${draw(letters, length - 3)}${draw(digits, 1)}!`;
  }
}

/** All dates of a user count from one moment, so that the end of a period follows its start. */
function timeOf({ user, ordinal }: User, laterMinutes: number): string {
  const day = ((ordinal % days) * dayStep) % days;
  const minutes = day * dayMinutes + createSeededRandom(user).integer(dayMinutes) + laterMinutes;
  return new Date(firstDayMs + minutes * minuteMs).toISOString();
}

/** Returns a UUID of version 4. */
export function uuidOf(random: Random): string {
  const hex = [...random.bytes(16)].map((byte) => byte.toString(16).padStart(2, "0")).join("");
  const variant = "89ab".charAt(random.integer(4));
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-4${hex.slice(13, 16)}-${variant}${hex.slice(17, 20)}-${hex.slice(20)}`;
}
