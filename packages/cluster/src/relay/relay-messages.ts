// The notices by which two processes communicate through a third (relaying-transport.ts). A process of an older version
// ignores their topic, so no probe through it or to it is acknowledged, and it is never sent a relayed message.
import { decodeShaped, encodeBody, expectShape, MalformedBody } from "@azimuth/rpc/body-codec.ts";
import { decodeFrame } from "@azimuth/rpc/decode-frame.ts";
import type { NoticeMessage, WireMessage } from "@azimuth/rpc/messages.ts";

export const relayTopic = "relay";

export type RelayContent =
  | { readonly kind: "probe" | "acknowledgement"; readonly round: number }
  /** `isChosen` is true if the sender chose the relay, and false if it only follows the receiver's choice. */
  | { readonly kind: "message"; readonly frame: Uint8Array; readonly isChosen: boolean }
  /** The relay has lost its connection to `from`. */
  | { readonly kind: "disconnected" };

/** `from` and `to` are the two ends, whichever process the notice passes through. */
export type RelayMessage = RelayContent & { readonly from: string; readonly to: string };

export function relayNotice(message: RelayMessage): NoticeMessage {
  return { kind: "notice", topic: relayTopic, body: encodeBody(message) };
}

/** Decodes the body of a notice. Throws MalformedBody. */
export function relayMessageIn(body: Uint8Array): RelayMessage {
  const message = decodeShaped<RelayMessage>(body, { kind: "string", from: "string", to: "string" });
  if (message.kind === "message") expectShape(message, { frame: "bytes", isChosen: "boolean" });
  else if (message.kind !== "disconnected") expectShape(message, { round: "number" });
  return message;
}

/** Decodes a relayed frame. Throws MalformedBody. */
export function messagesIn(frame: Uint8Array): readonly WireMessage[] {
  const messages = decodeFrame(Buffer.from(frame.buffer, frame.byteOffset, frame.length));
  if (messages === undefined) throw new MalformedBody("a relayed frame cannot be decoded");
  return messages;
}

export interface Relayed {
  readonly content: WireMessage;
  readonly from: string;
  readonly to: string;
}

/** Returns the message that a notice carries around a broken link, and its two ends. */
export function relayedIn(message: WireMessage): Relayed | undefined {
  if (message.kind !== "notice" || message.topic !== relayTopic) return undefined;
  const relayed = relayMessageIn(message.body);
  const [content] = relayed.kind === "message" ? messagesIn(relayed.frame) : [];
  return content && { content, from: relayed.from, to: relayed.to };
}
