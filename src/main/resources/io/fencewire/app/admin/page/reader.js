// The dialog of one durable reader: it moves the reader, and retries or discards its dead letters.
import { call } from './api.js';
import { button, filter, name, onViewChange, row, rows, set, words } from './tables.js';
import { payload, visible } from './text.js';

const find = id => document.getElementById(id);
const PAGE = 50;
const EXAMPLES = { time: '2027-01-15T08:00:00Z', id: 'message id' };

// The class of a future that failed with only a text.
const WRAPPER = /^io\.vertx\.[\w.]*NoStackTrace\w+: /;

export class ReaderDialog {
  /** The callback is called after each command. */
  constructor(onChange) {
    this.onChange = onChange;
    this.starts = []; // the last id of each earlier page
    find('reader').addEventListener('close', () => { this.request = undefined; });
    onViewChange('letters', () => this.turn(() => {}));
    find('seek-to').addEventListener('change', () => this.showInput());
    find('seek').addEventListener('submit', event => {
      event.preventDefault();
      this.seek();
    });
    find('retry-all').addEventListener('click', () => this.retry({ all: true }));
    find('discard-all').addEventListener('click', () => this.discard({ all: true }));
    find('letters-next').addEventListener('click', () => this.turn(() => this.starts.push(this.last)));
    find('letters-previous').addEventListener('click', () => this.turn(() => this.starts.pop()));
  }

  open(node, reader) {
    this.node = node;
    this.reader = reader;
    set(find('reader-name'), visible(reader.as));
    set(find('reader-topic'), visible(reader.pattern ?? reader.topic));
    set(find('reader-result'), '');
    find('seek').reset();
    this.showInput();
    this.letters([], true, 'loading');
    find('reader').showModal();
    this.turn(() => { this.starts = []; });
  }

  showInput() {
    const example = EXAMPLES[find('seek-to').value];
    Object.assign(find('seek-value'), { hidden: !example, required: !!example, placeholder: example ?? '' });
  }

  turn(change) {
    change();
    find('letters-next').disabled = true;
    this.request = undefined;
    this.refresh();
  }

  async refresh() {
    if (!find('reader').open || this.request) {
      return;
    }
    const request = call('readers/dead-letters', { ...this.reader, node: this.node, most: PAGE, after: this.starts.at(-1) });
    this.request = request;
    const { deadLetters = [], isAll = true, error } = await request.catch(failure => ({ error: failure }));
    if (this.request === request) {
      this.request = undefined;
      const empty = this.starts.length === 0 ? 'No dead letters.' : 'No more dead letters.';
      this.letters(deadLetters, isAll,
        error ? `Can't list the dead letters: ${visible(error.message)}` : deadLetters.length ? '' : empty);
    }
  }

  letters(all, isAll, note) {
    this.last = all.at(-1)?.id;
    set(find('letters-note'), note);
    find('letters').hidden = find('letters-all').hidden = all.length === 0;
    find('letters-next').disabled = isAll;
    find('letters-previous').disabled = this.starts.length === 0;
    find('letters-pages').hidden = isAll && this.starts.length === 0;
    const shown = filter('letters', all).shown;
    const made = rows(find('letters'), shown.map(letter => letter.id), id => {
      const one = row(6);
      one.cells[0].title = id;
      one.cells[1].className = one.cells[2].className = 'body';
      one.cells[5].append(button('Retry', () => this.retry({ id })), ' ', button('Discard', () => this.discard({ id })));
      return one;
    });
    for (const letter of shown) {
      const { cells } = made.get(letter.id);
      name(cells[4], letter.authorName ?? letter.author.slice(0, 8));
      set(cells[0], new Date(letter.time).toLocaleString());
      set(cells[1], (this.reader.pattern ? `${visible(letter.topic)}: ` : '') + payload(letter));
      set(cells[2], visible([letter.reason, letter.cause.replace(WRAPPER, '')].filter(Boolean).join(': ')));
      set(cells[3], `${letter.attempts}${letter.isRetrying ? ', retrying' : ''}`);
    }
  }

  seek() {
    const choice = find('seek-to').value;
    const to = EXAMPLES[choice] ? find('seek-value').value : choice;
    if (confirm(`Move the reader to ${visible(to)}? It may skip or repeat messages.`)) {
      this.command('seek', { to }, done => `The reader was moved.${done.skipped ? ` It has skipped ${done.skipped} unhandled messages.` : ''}`);
    }
  }

  retry(which) {
    this.command('retry', which, ({ count }) => `${words.count(count, 'dead letter')} will be retried.`);
  }

  discard(which) {
    if (confirm(`Discard ${which.all ? 'all dead letters of this reader' : 'this dead letter'}? This can't be undone.`)) {
      this.command('discard', which, ({ count }) => `Discarded ${words.count(count, 'dead letter')}.`);
    }
  }

  async command(name, fields, describe) {
    const { reader } = this;
    const [text, hasFailed] = await call(`readers/${name}`, { node: this.node }, { ...reader, ...fields })
      .then(reply => [describe(reply), false], error => [`Can't ${name}: ${visible(error.message)}`, true]);
    if (reader === this.reader) {
      set(find('reader-result'), text);
      find('reader-result').classList.toggle('error', hasFailed);
      this.turn(() => {});
    }
    this.onChange();
  }
}
