// Users' text: names, bodies and errors. It is only ever set as text, with nothing hidden in it.
const TEXT_MAX = 1000;
const BINARY_MAX = 32;

// A joiner inside an emoji stays.
const HIDDEN = /(?!(?<=[\p{Extended_Pictographic}\p{Emoji_Modifier}\uFE0F])\u200D)[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;
const ESCAPES = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

/** Cuts a long text, and escapes control and direction characters. */
export function visible(text) {
  const start = Array.from(text.slice(0, 2 * TEXT_MAX)).slice(0, TEXT_MAX).join('');
  return start.replace(HIDDEN, one => ESCAPES[one] ?? `\\u{${one.codePointAt(0).toString(16)}}`)
    + (start.length < text.length ? '…' : '');
}

/** A message's body. Its key, time to live and headers are in a line before it. */
export function payload(message) {
  const all = [
    ...['key', 'timeToLive'].filter(field => field in message).map(field => `${field}=${message[field]}`),
    ...Object.entries(message.headers ?? {}).flatMap(([name, values]) => values.map(value => `${name}: ${value}`)),
  ];
  return (all.length > 0 ? `[${visible(all.join(', '))}]\n` : '') + content(message);
}

/** The text of a message, or the size and first bytes of a binary one. */
function content({ text, body }) {
  if (typeof text === 'string') {
    return visible(text);
  }
  const bytes = atob(body);
  const hex = Array.from(bytes.slice(0, BINARY_MAX), one => one.charCodeAt(0).toString(16).padStart(2, '0'));
  return `binary, ${bytes.length} B: ${hex.join(' ')}${bytes.length > BINARY_MAX ? ' …' : ''}`;
}
