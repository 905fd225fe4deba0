// A hub's devices. The hub filters, sorts and pages them, so the page holds 100 rows for a fleet of any size.
import { access, call } from './api.js';
import { badge, name, row, rows, set, sortable, words } from './tables.js';
import { tabs } from './tabs.js';
import { visible } from './text.js';

const find = id => document.getElementById(id);
const PAGE = 100;
const POLL_MILLIS = 3000;
const OUTBOX_WARNING = 60;
const TONES = { online: 'good', behind_gateway: 'good', silent: 'bad', unknown: 'warn' };
const TILES = {
  silent: counts => counts.silent,
  outbox: counts => counts.outbox_filling,
  degraded: counts => counts.degraded,
  unknown: counts => counts.unknown,
  online: counts => counts.online + counts.behind_gateway,
};

const label = node => node.name ?? node.peer?.slice(0, 8) ?? '(hidden)';
const ago = time => time ? `${words.span(time.seconds)} ago` : '–';
const stateOf = device => device.state.replace('_', ' ') + (device.isSuspended ? ', suspended' : '') + (device.hasNameConflict ? ', name conflict' : '');
const hasRoute = device => device.state === 'online' || device.state === 'behind_gateway';
const route = device => !hasRoute(device) ? '–' : (device.route.via ? `${label(device.route.via)} → ` : '') + label(device.route.hub);
const outbox = report => report?.outboxPercent === null || !report ? '–' : `${report.outboxPercent} %`;
const health = report => !report ? '–' : report.causes.join(', ') || 'ok';

/** The lines of the dialog, as pairs of term and text. */
function details(device) {
  const { report, lastMessage, lastSeen } = device;
  return [
    ['Role', device.role],
    ['Route', hasRoute(device) ? route(device) : null],
    ['Last seen', lastSeen && `${ago(lastSeen)} (${new Date(lastSeen.time).toLocaleString()})`],
    ['Last message', lastMessage && `${ago(lastMessage)}, on ${lastMessage.topic}`],
    ['Last report', report ? ago(report) : device.peer && 'none'],
    ['Version', report?.version],
    ['Outbox', report && report.outboxPercent !== null ? `${outbox(report)}, ${words.bytes(report.outboxBytes)}` : null],
    ['Health', report && (report.causes.length > 0 ? `${health(report)}: ${report.detail}` : 'ok')],
    ['Identity', device.peer],
  ].filter(([, text]) => text);
}

export class Devices {
  constructor() {
    this.starts = []; // the cursor of the last device of each earlier page
    this.order = sortable(find('devices'), () => this.turn(() => { this.starts = []; }));
    ['devices-search', 'devices-state'].forEach(id => find(id).addEventListener('input', () => this.turn(() => { this.starts = []; })));
    find('devices-next').addEventListener('click', () => this.turn(() => this.starts.push(this.last)));
    find('devices-previous').addEventListener('click', () => this.turn(() => this.starts.pop()));
    find('device-dismiss').addEventListener('click', () => this.dismiss());
    tabs.listeners.push(() => this.load());
    setInterval(() => document.hidden || this.load(), POLL_MILLIS);
  }

  /** Sets the hub; undefined if the node has no list. */
  show(node, mayDismiss) {
    this.node = node;
    this.mayDismiss = mayDismiss;
    this.turn(() => { this.starts = []; });
  }

  turn(change) {
    change();
    find('devices-next').disabled = true;
    this.isStale = true;
    this.load();
  }

  /** One request at a time. What the user has changed meanwhile is asked for next. */
  async load() {
    if (this.isLoading || this.node === undefined || tabs.current !== 'devices' || access.isDenied) {
      return;
    }
    const filter = find('devices-state').value;
    this.isLoading = true;
    this.isStale = false;
    const page = await call('devices', {
      node: this.node,
      most: PAGE,
      after: this.starts.at(-1),
      search: find('devices-search').value || undefined,
      state: filter === '' || filter === 'problems' ? undefined : filter,
      problems: filter === 'problems' || undefined,
      sort: this.order.field,
      descending: this.order.isReversed || undefined,
    }).catch(error => ({ error }));
    this.isLoading = false;
    if (this.isStale) {
      this.load();
    } else {
      this.draw(page);
    }
  }

  draw({ devices = [], counts, hubs = [], matching, isAll = true, error }) {
    const lacking = hubs.filter(hub => !hub.isCurrent).map(hub => `The list may lack what hub ${label(hub)} knows: ${hub.problem}.`);
    const first = this.starts.length * PAGE;
    set(find('devices-problem'), visible(error ? `Can't list the devices: ${error.message}` : lacking.join(' ')));
    set(find('devices-note'), error ? '' : devices.length === 0 ? 'No devices.'
      : `${(first + 1).toLocaleString()} to ${(first + devices.length).toLocaleString()} of ${matching.toLocaleString()}`);
    Object.entries(TILES).forEach(([tile, count]) => {
      set(find(`d-${tile}`), counts ? count(counts).toLocaleString() : '–');
      find(`d-${tile}`).classList.toggle('error', !!counts && count(counts) > 0 && tile !== 'online');
    });
    this.last = devices.at(-1)?.cursor;
    find('devices').hidden = devices.length === 0;
    find('devices-next').disabled = isAll;
    find('devices-previous').disabled = this.starts.length === 0;
    find('devices-pages').hidden = isAll && this.starts.length === 0;
    this.byKey = new Map(devices.map(device => [device.peer ?? `member ${device.name}`, device]));
    const made = rows(find('devices'), [...this.byKey.keys()], key => row(9, () => this.open(key)));
    this.byKey.forEach((device, key) => {
      const { cells } = made.get(key);
      const { report } = device;
      name(cells[0], label(device));
      badge(cells[1], stateOf(device), device.hasNameConflict ? 'bad' : TONES[device.state] ?? 'plain');
      set(cells[2], device.state === 'online' ? 'now' : ago(device.lastSeen));
      badge(cells[3], outbox(report), report?.outboxPercent >= OUTBOX_WARNING ? 'bad' : 'plain');
      name(cells[4], health(report));
      cells[4].classList.toggle('error', report?.causes.length > 0);
      set(cells[5], ago(device.lastMessage));
      name(cells[6], route(device));
      name(cells[7], device.role ?? '–');
      name(cells[8], report?.version ?? '–');
    });
    if (find('device').open && this.byKey.has(this.opened)) {
      this.describe(this.byKey.get(this.opened));
    }
  }

  open(key) {
    this.opened = key;
    set(find('device-result'), '');
    this.describe(this.byKey.get(key));
    find('device').showModal();
  }

  describe(device) {
    const lines = details(device);
    set(find('device-title'), visible(`${label(device)}: ${stateOf(device)}`));
    set(find('device-summary'), visible(device.summary));
    set(find('device-advice'), visible(device.advice ?? ''));
    const list = find('device-details');
    const texts = lines.flat().map(visible);
    if (list.children.length !== texts.length) {
      list.replaceChildren(...texts.map((text, i) => document.createElement(i % 2 ? 'dd' : 'dt')));
    }
    texts.forEach((text, i) => set(list.children[i], text));
    find('device-dismiss').hidden = !this.mayDismiss || !device.peer || hasRoute(device);
  }

  async dismiss() {
    if (confirm('Take this device off the list until it is seen again? It stays a member.')) {
      await call('devices/dismiss', { node: this.node }, { peer: this.opened })
        .then(() => find('device').close(), error => set(find('device-result'), visible(`Can't dismiss it: ${error.message}`)));
      this.turn(() => {});
    }
  }
}
