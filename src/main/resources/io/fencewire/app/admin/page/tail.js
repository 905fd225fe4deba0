// The live tail of one topic or pattern. It holds the newest messages, each cut to a limit.
import { access, call, url } from './api.js';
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

  open(node, selector) {
    this.close();
    this.pause(false);
    find('tail').hidden = false;
    set(find('tail-topic'), visible(selector.pattern ?? selector.topic));
    this.connect(node, selector);
    find('tail').scrollIntoView({ block: 'nearest' });
  }

  close() {
    this.source?.close();
    this.source = null;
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

  /** A topic starts with its newest stored messages, and a pattern now. A reconnect replaces the lines. */
  connect(node, selector) {
    const { pattern } = selector;
    const parameters = pattern ? { node, pattern } : { node, ...selector, last: REPLAYED };
    const source = new EventSource(url('messages', parameters));
    const prefix = ({ topic }) => pattern ? `${visible(topic)}: ` : '';
    const on = (kind, handler) => source.addEventListener(kind, event => handler(JSON.parse(event.data)));
    const reconnect = why => {
      source.close();
      set(find('tail-note'), `${why}; reconnecting`);
      this.retry = setTimeout(() => access.isDenied || this.connect(node, selector), RETRY_MILLIS);
    };
    this.source = source;
    set(find('tail-note'), 'loading the newest messages');
    source.addEventListener('open', () => {
      this.lines = [];
      if (pattern) {
        set(find('tail-note'), `live since ${words.time(Date.now())}, newest first, up to ${LINES_MAX}`);
      }
    });
    source.addEventListener('error', () => {
      if (pattern && source.readyState === EventSource.CLOSED) { // refused; an EventSource hides the cause
        call('messages', parameters).catch(error => {
          if (this.source === source && error.status === 400) {
            set(find('tail-note'), visible(error.message));
          } else if (this.source === source) {
            reconnect(visible(error.message));
          }
        });
      } else {
        reconnect('the stream is lost');
      }
    });
    on('failed', ({ error }) => reconnect(visible(error)));
    on('complete', () => set(find('tail-note'), `live, newest first, up to ${LINES_MAX}`));
    on('message', message => this.add(message.time, message, `${message.number}`, prefix(message) + payload(message)));
    on('expired', ({ expired }) => this.add(null, expired, `${expired.number}`, `${prefix(expired)}expired: ${payload(expired)}`));
    on('gap', gap => this.add(null, gap, `${gap.from}–${gap.to}`, `${prefix(gap)}gap: ${gap.reason}`));
  }

  add(time, origin, number, text) {
    this.lines.push({ key: `${++this.added}`, time, author: origin.author, member: words.member(origin), number, text });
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
      const { time, author, member, number, text } = byKey.get(key);
      const made = row(4);
      [time ? words.time(time) : '', author.slice(0, 8) + member, number, text].forEach((one, i) => set(made.cells[i], one));
      made.cells[1].title = author;
      made.cells[3].className = time ? 'body' : 'error';
      return made;
    });
  }
}
