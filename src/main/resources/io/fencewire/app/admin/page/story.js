// What became of the connections to one peer, as a time line in a dialog.
import { call } from './api.js';
import { words } from './tables.js';

const find = id => document.getElementById(id);

const SAID = {
  connected: event => `became live, ${event.direction}${words.through(event)}, as generation ${event.token.split('@')[0]}`,
  disconnected: event => `generation ${event.token.split('@')[0]} ended: ${event.reason} (${event.origin}). ${event.why}`,
  refused: event => `generation ${event.token.split('@')[0]}: ${event.why}`,
  abandoned: event => `refused before it was live: ${event.reason} (${event.origin}). ${event.why}`,
};

export class Story {
  constructor() {
    this.dialog = find('story');
    this.dialog.addEventListener('close', () => { this.peer = undefined; });
  }

  async tell(node, { peer }) {
    if (!peer) {
      return;
    }
    this.peer = peer;
    this.node = node;
    find('story-title').textContent = `${node} and ${peer}`;
    find('story-summary').textContent = '…';
    find('story-line').replaceChildren();
    this.dialog.showModal();
    await this.refresh();
  }

  /** An open story goes on, also with what nobody announces: refused commands. */
  async refresh() {
    const { peer, node } = this;
    if (!peer) {
      return;
    }
    const told = await call(`peers/${peer}/explain`, { node }).catch(error => ({ summary: error.message }));
    if (peer !== this.peer) {
      return;
    }
    find('story-summary').textContent = told.summary;
    find('story-line').replaceChildren(...(told.history ?? []).map(event => this.entry(event)));
  }

  entry(event) {
    const item = document.createElement('li');
    item.className = event.event;
    const time = document.createElement('time');
    time.dateTime = new Date(event.at).toISOString();
    time.textContent = words.time(event.at);
    item.append(time, SAID[event.event](event));
    return item;
  }
}
