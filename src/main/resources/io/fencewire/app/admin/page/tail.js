// The live tail of one topic. It holds the newest messages, each cut to a limit.
import { access, url } from './api.js';
import { row, rows, set, words } from './tables.js';
import { payload, visible } from './text.js';

const find = id => document.getElementById(id);
const LINES_MAX = 200;
const REPLAYED = 20;
const DRAW_MILLIS = 200;
const RETRY_MILLIS = 2000;

export class Tail {
  constructor() {
    this.lines = [];
    this.added = 0;
    find('tail-close').addEventListener('click', () => this.close());
    find('tail-pause').addEventListener('click', () => this.pause(!this.isPaused));
  }

  open(node, topic) {
    this.close();
    this.pause(false);
    find('tail').hidden = false;
    set(find('tail-topic'), visible(topic));
    this.connect(node, topic);
    find('tail').scrollIntoView({ block: 'nearest' });
  }

  close() {
    this.source?.close();
    clearTimeout(this.retry);
    this.lines = [];
    this.draw();
    find('tail').hidden = true;
  }

  pause(isPaused) {
    this.isPaused = isPaused;
    set(find('tail-pause'), isPaused ? 'Resume' : 'Pause');
    this.drawSoon();
  }

  /** Each stream starts with the newest stored messages, so a reconnect replaces the lines. */
  connect(node, topic) {
    const parameters = { node, last: REPLAYED };
    const source = new EventSource(/^\.\.?$/.test(topic) // a browser removes these from a path
      ? url('messages', { topic, ...parameters })
      : url(`topics/${encodeURIComponent(topic)}/messages`, parameters));
    const on = (kind, handler) => source.addEventListener(kind, event => handler(JSON.parse(event.data)));
    const reconnect = why => {
      source.close();
      set(find('tail-note'), `${why}; reconnecting`);
      this.retry = setTimeout(() => access.isDenied || this.connect(node, topic), RETRY_MILLIS);
    };
    this.source = source;
    set(find('tail-note'), 'loading the newest messages');
    source.addEventListener('open', () => { this.lines = []; });
    source.addEventListener('error', () => reconnect('the stream is lost'));
    on('failed', ({ error }) => reconnect(visible(error)));
    on('complete', () => set(find('tail-note'), `live, newest first, up to ${LINES_MAX}`));
    on('message', message => this.add(message.time, message.author, `${message.number}`, payload(message)));
    on('expired', ({ expired }) => this.add(null, expired.author, `${expired.number}`, `expired: ${payload(expired)}`));
    on('gap', gap => this.add(null, gap.author, `${gap.from}–${gap.to}`, `gap: ${gap.reason}`));
  }

  add(time, author, number, text) {
    this.lines.push({ key: `${++this.added}`, time, author, number, text });
    if (this.lines.length > LINES_MAX) {
      this.lines.shift();
    }
    this.drawSoon();
  }

  drawSoon() {
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      if (!this.isPaused) {
        this.draw();
      }
    }, DRAW_MILLIS);
  }

  draw() {
    const byKey = new Map(this.lines.map(line => [line.key, line]));
    rows(find('tail-lines'), [...byKey.keys()].reverse(), key => {
      const { time, author, number, text } = byKey.get(key);
      const made = row(4);
      [time ? words.time(time) : '', author.slice(0, 8), number, text].forEach((one, i) => set(made.cells[i], one));
      made.cells[1].title = author;
      made.cells[3].className = time ? 'body' : 'error';
      return made;
    });
  }
}
