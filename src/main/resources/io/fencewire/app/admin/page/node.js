// The tabs about one node, for an administrator. One stream of server-sent events drives it; topics, readers, tables and members are polled.
import { About } from './about.js';
import { access, call, url } from './api.js';
import { Chart } from './charts.js';
import { Data } from './data.js';
import { Network } from './network.js';
import { publish } from './publish.js';
import { ReaderDialog } from './reader.js';
import { bars, connections, ended, onViewChange, words } from './tables.js';
import { Story } from './story.js';
import { tabs } from './tabs.js';
import { Tail } from './tail.js';

const find = id => document.getElementById(id);
const node = find('node');
const status = find('status');
const network = new Network(find('network'), find('network-words'));
const items = new Chart(find('c-items'), ['delivered', 'duplicates']);
const bytes = new Chart(find('c-bytes'), ['in', 'out']);
const about = new About(() => data.watchPresence());
const story = new Story();
const tail = new Tail();
const reader = new ReaderDialog(() => data.refresh());
const data = new Data((name, topic) => tail.open(name, { topic }), (name, chosen) => reader.open(name, chosen));
document.getElementById('tail-form').addEventListener('submit', event => {
  event.preventDefault();
  tail.open(data.node, { pattern: document.getElementById('tail-pattern').value });
});
find('publish').addEventListener('submit', event => {
  event.preventDefault();
  publish(data.node).then(() => data.refresh());
});
const ABOUT_MILLIS = 5000;
const COPY_LATE_SECONDS = 10; // a healthy publisher always has a few seconds without a copy
const CLOSES_MAX = 50;
const courses = new Map();
const SILENCE_MILLIS = 10000; // figures come every second
const LOOK_MILLIS = 2000;
let ends = [];
let endsNode = null;
let before = null;
let latest = null;
let source = null;
let heard = 0;
let seen = '';

const sum = (figures, name) => Object.values(figures.servers)
  .reduce((total, one) => total + (one.counters[name] ?? 0), 0);

function group(figures, prefix) {
  const found = {};
  for (const server of Object.values(figures.servers)) {
    for (const [name, count] of Object.entries(server.counters)) {
      if (name.startsWith(prefix) && count > 0) {
        const word = name.slice(prefix.length);
        found[word] = (found[word] ?? 0) + count;
      }
    }
  }
  return found;
}

const counted = (counters, prefix) => Object.entries(counters)
  .reduce((total, [name, count]) => total + (name.startsWith(prefix) ? count : 0), 0);

function measure(figures, at) {
  const gossip = figures.gossip?.counters ?? {};
  return {
    at,
    delivered: gossip.delivered ?? 0,
    payload: gossip.delivered_bytes ?? 0,
    copies: gossip.duplicates ?? 0,
    judged: counted(gossip, 'judging_nanos.le.'),
    judging: gossip['judging_nanos.sum'] ?? 0,
    in: sum(figures, 'bytes_in'),
    out: sum(figures, 'bytes_out'),
  };
}

function rates(now) {
  if (before === null || now.at <= before.at || now.in < before.in) {
    before = now;
    return;
  }
  const seconds = (now.at - before.at) / 1000;
  const rate = name => Math.max(0, (now[name] - before[name]) / seconds);
  items.add(now.at, [rate('delivered'), rate('copies')]);
  bytes.add(now.at, [rate('in'), rate('out')]);
  find('t-items').textContent = rate('delivered').toFixed(1);
  find('t-wire').textContent = rate('payload') > 0 ? (rate('in') / rate('payload')).toFixed(2) : '–';
  if (rate('judged') > 0) {
    find('t-validation').textContent = words.micros(Math.round(rate('judging') / rate('judged') / 1000));
  }
  before = now;
}

function tiles(peers, figures) {
  const times = peers.map(peer => peer.rtt?.smoothedMicros).filter(Number.isFinite);
  times.sort((a, b) => a - b);
  find('t-live').textContent = peers.filter(peer => peer.state === 'live').length;
  find('t-rtt').textContent = times.length ? words.micros(times[times.length >> 1]) : '–';
  const refused = Object.entries(group(figures, 'sends.')).filter(([word]) => word !== 'written');
  find('t-refused').textContent = refused.reduce((total, [, count]) => total + count, 0);
  const uncopied = figures.gossip?.gauges.unreplicated;
  find('t-uncopied').textContent = uncopied?.toLocaleString() ?? '–';
  const evicted = figures.gossip?.counters.unreplicated_evicted;
  const isLate = figures.gossip?.gauges.unreplicated_age_seconds >= COPY_LATE_SECONDS;
  find('t-uncopied').classList.toggle('error', isLate || evicted > 0);
  find('t-evicted').textContent = evicted > 0 ? `; ${evicted.toLocaleString()} more evicted` : '';
  const disk = figures.gossip?.gauges.disk_bytes ?? 0;
  find('t-disk').textContent = disk > 0 ? words.bytes(disk) : '–';
}

/** The last round-trip times of each connection, as long as it is there. */
function remember(peers) {
  const there = new Set(peers.map(peer => peer.token));
  [...courses.keys()].filter(token => !there.has(token)).forEach(token => courses.delete(token));
  for (const peer of peers) {
    if (peer.rtt) {
      const course = courses.get(peer.token) ?? [];
      course.push(peer.rtt.lastMicros);
      courses.set(peer.token, course.slice(-40));
    }
  }
}

function choose(nodes) {
  const names = nodes.map(one => one.node);
  if ([...node.options].map(option => option.value).join() !== names.join()) {
    node.replaceChildren(...names.map(name => new Option(name, name)));
  }
  return nodes.find(one => one.node === node.value) ?? nodes[0];
}

function draw(picture) {
  const chosen = choose(picture.nodes);
  const others = new Map(picture.nodes.map(one => [one.node, one.peers ?? []]));
  network.show(others, chosen.node);
  data.show(chosen.node, picture.at);
  about.show(chosen.node);
  loadCloses(chosen.node);
  if (!chosen.peers || !chosen.figures) {
    status.textContent = `${chosen.node} does not answer: ${chosen.error}`;
    status.dataset.state = 'lost';
    return;
  }
  live();
  story.refresh();
  remember(chosen.peers);
  tiles(chosen.peers, chosen.figures);
  rates(measure(chosen.figures, picture.at));
  connections(find('connections'), chosen.peers, courses, peer => story.tell(chosen.node, peer));
  bars(find('outcomes'), group(chosen.figures, 'sends.'));
  bars(find('closes'), group(chosen.figures, 'closes.'));
  bars(find('origins'), group(chosen.figures, 'origins.'));
}

function live() {
  status.textContent = 'live';
  status.dataset.state = 'live';
}

function lost() {
  status.textContent = 'the stream is lost; reconnecting';
  status.dataset.state = 'lost';
}

function happened(message) {
  seen = message.lastEventId;
  const event = JSON.parse(message.data);
  network.happened(event);
  if (event.why && event.node === endsNode) {
    list([event]);
  }
}

/** Loads the closes from before the page showed this node. After a failure the next second retries. */
function loadCloses(name) {
  if (name !== endsNode) {
    endsNode = name;
    call('closes', { node: name }).then(
      ({ closes }) => list(closes),
      () => { endsNode = null; });
  }
}

function list(more) {
  const byId = new Map([...more, ...ends].map(event => [`${event.session}${event.event}`, event]));
  ends = [...byId.values()].filter(event => event.node === node.value).sort((a, b) => b.at - a.at).slice(0, CLOSES_MAX);
  ended(find('ended'), ends, event => story.tell(event.node, event));
}

/** Listens from the last event on that was seen. */
function listen() {
  heard = Date.now();
  source = new EventSource(url('events', { figures: true, after: seen || undefined }));
  source.addEventListener('figures', message => {
    heard = Date.now();
    latest = JSON.parse(message.data);
    draw(latest);
  });
  ['connected', 'disconnected', 'abandoned'].forEach(kind => source.addEventListener(kind, happened));
  source.addEventListener('open', () => about.refresh());
  source.addEventListener('error', lost);
}

/** A browser tries again by itself where nobody answers, but not after a 503, nor when all falls silent. */
function look() {
  const silent = source.readyState === EventSource.OPEN && Date.now() - heard > SILENCE_MILLIS;
  if (silent || source.readyState === EventSource.CLOSED) {
    lost();
    source.close();
    listen();
  }
}

function poll() {
  if (!document.hidden) {
    data.refresh();
    reader.refresh();
  }
}

let onNode;

/** Starts once. The callback gets the name of each node that the user chooses. */
export function start(onChoice) {
  if (onNode) {
    return;
  }
  onNode = onChoice;
  listen();
  const timers = [setInterval(look, LOOK_MILLIS), setInterval(poll, LOOK_MILLIS),
    setInterval(() => document.hidden || about.refresh(), ABOUT_MILLIS)];
  access.listeners.push(() => {
    timers.forEach(clearInterval);
    source.close();
    tail.close();
  });
}

const redraw = () => latest && draw(latest);
tabs.listeners.push(redraw);
onViewChange('connections', redraw);
node.addEventListener('change', () => {
  before = null;
  courses.clear();
  items.clear();
  bytes.clear();
  tail.close();
  list([]);
  draw(latest);
  onNode(node.value);
});
