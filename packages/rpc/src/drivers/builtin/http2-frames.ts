// HTTP/2 frames (RFC 9113, sections 4 to 6): their constants, and the encoding of those that http2-connection.ts uses.
import type { PieceForm } from "./piece-reader.ts";

/** The connection preface, which a client sends first. */
export const preface = Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", "latin1");

export const frameType = {
  data: 0, headers: 1, resetStream: 3, settings: 4, pushPromise: 5, ping: 6, goAway: 7, windowUpdate: 8,
  continuation: 9,
} as const;

/** Some bits mean different things in different frames. */
export const flag = { endStream: 1, acknowledged: 1, endHeaders: 4, padded: 8, priority: 32 } as const;

export const errorCode = { none: 0, protocol: 1, frameSize: 6, refusedStream: 7, cancel: 8 } as const;

export const frameHeadBytes = 9;
/** The largest flow-control window. It is also the mask that clears the reserved bit of a 32-bit field. */
export const windowMax = 2 ** 31 - 1;

const settingNumber = { enablePush: 2, streamsMax: 3, window: 4, frameBytesMax: 5 } as const;
const settingBytes = 6;
const frameBytesMaxLeast = 2 ** 14;
const frameBytesMaxMost = 2 ** 24 - 1;

export function frameForm(contentBytesMax: number): PieceForm {
  return {
    headBytes: frameHeadBytes,
    pieceBytesMax: frameHeadBytes + contentBytesMax,
    isLent: true,
    lengthAt: (bytes, at) => frameHeadBytes + bytes.readUIntBE(at, 3),
  };
}

export function writeFrameHead(
  frame: Buffer,
  { type, flags, stream, length }: { readonly type: number; flags: number; stream: number; length: number },
): void {
  frame.writeUIntBE(length, 0, 3);
  frame[3] = type;
  frame[4] = flags;
  frame.writeUInt32BE(stream, 5);
}

export function controlFrame(type: number, flags: number, stream: number, content: Buffer): Buffer {
  const frame = Buffer.allocUnsafe(frameHeadBytes + content.length);
  writeFrameHead(frame, { type, flags, stream, length: content.length });
  frame.set(content, frameHeadBytes);
  return frame;
}

/** Builds frames that widen the peer's window by `bytes` on each of these streams. Stream 0 is the whole connection. */
export function windowUpdates(bytes: number, streams: readonly number[]): Buffer {
  if (bytes === 0) return Buffer.alloc(0);
  const content = Buffer.alloc(4);
  content.writeUInt32BE(bytes);
  return Buffer.concat(streams.map((stream) => controlFrame(frameType.windowUpdate, 0, stream, content)));
}

export interface OwnSettings {
  readonly role: "client" | "server";
  readonly window: number;
  readonly frameBytesMax: number;
}

export function settingsFrame({ role, window, frameBytesMax }: OwnSettings): Buffer {
  const settings = [
    role === "client" ? [settingNumber.enablePush, 0] : [settingNumber.streamsMax, 1],
    [settingNumber.window, window],
    [settingNumber.frameBytesMax, frameBytesMax],
  ] as const;
  const content = Buffer.alloc(settings.length * settingBytes);
  for (const [position, [number, value]] of settings.entries()) {
    content.writeUInt16BE(number, position * settingBytes);
    content.writeUInt32BE(value, position * settingBytes + 2);
  }
  return controlFrame(frameType.settings, 0, 0, content);
}

/** The peer's settings that limit what may be sent to it. */
export interface PeerSettings {
  window?: number;
  frameBytesMax?: number;
}

/** Parses a SETTINGS frame, or returns undefined if it is malformed. */
export function readSettings(content: Buffer): PeerSettings | undefined {
  if (content.length % settingBytes !== 0) return undefined;
  const settings: PeerSettings = {};
  for (let at = 0; at < content.length; at += settingBytes) {
    const value = content.readUInt32BE(at + 2);
    const number = content.readUInt16BE(at);
    if (number === settingNumber.window) {
      if (value > windowMax) return undefined;
      settings.window = value;
    } else if (number === settingNumber.frameBytesMax) {
      if (value < frameBytesMaxLeast || value > frameBytesMaxMost) return undefined;
      settings.frameBytesMax = value;
    }
  }
  return settings;
}

/** Returns a frame's content without its padding, or undefined if the padding is longer than the content. */
export function unpad(flags: number, content: Buffer): Buffer | undefined {
  if ((flags & flag.padded) === 0) return content;
  const end = content.length - (content[0] ?? 0);
  return end < 1 ? undefined : content.subarray(1, end);
}
