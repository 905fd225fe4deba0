// The lists of topics, rules, groups, readers, tables, files, members and online nodes, and the sync status.
import { call } from './api.js';
import { badge, button, filter, name, onViewChange, row, rows, set, words } from './tables.js';
import { tabs } from './tabs.js';
import { visible } from './text.js';
import { traceMessage } from './trace.js';

const find = id => document.getElementById(id);
const TOPICS_PAGE = 50;
const WAITS_SHOWN = 5;
const FILES_PAGE = 500;
const FILE_TONES = { stored: 'good', waiting: 'warn', revoked: 'warn' };
const PRESENCE_PAGE = 3000;
const PRESENCE_TONES = { offline: 'warn', unknown: 'plain', online: 'good' }; // in the order of the list
const SYNC = { in_sync: ['in sync', 'good'], syncing: ['syncing', 'warn'], alone: ['alone', 'plain'] };
const MEMBER_TONES = { active: 'good', suspended: 'warn', removed: 'plain' };

const count = number => number?.toLocaleString() ?? '–';

// With peers but no replica, the state is in_sync: there is nothing to compare with. That is normal for a sole hub.
const describe = ({ state, replicas }) =>
  state === 'in_sync' && replicas === 0 ? ['local', 'plain'] : SYNC[state] ?? [state, 'plain'];

function sync(cell, status) {
  const { missingBatches } = status;
  const [text, tone] = describe(status);
  badge(cell, missingBatches > 0 ? `${text}, ${words.count(missingBatches, 'batch', 'batches')} missing` : text, tone);
}

function age(cell, time, now) {
  set(cell, time ? `${words.span((now - Date.parse(time)) / 1000)} ago` : '–');
  cell.title = time ?? '';
}

function retention({ rule, keepBytes, keepForSeconds }) {
  return words.bytes(keepBytes) + (keepForSeconds === null ? '' : `, ${words.span(keepForSeconds)}`)
    + (rule === null ? ' (shared)' : ` (${visible(rule)})`);
}

/** All pages. The nodes that need attention come first. */
async function loadPresence(node) {
  const all = [];
  let page;
  do {
    page = await call('presence', { node, most: PRESENCE_PAGE, after: all.at(-1)?.peer });
    all.push(...page.nodes);
  } while (!page.isAll);
  return { ...page, presence: Object.keys(PRESENCE_TONES).flatMap(state => all.filter(one => one.state === state)) };
}

/** The running transfers come first. An upload is not among the node's files until it is stored. */
async function loadFiles(node) {
  const page = await call('files', { node, most: FILES_PAGE, activeFirst: true });
  const storing = page.uploads.filter(upload => upload.phase === 'storing').map(({ topic, name: named, bytes, total }) =>
    ({ topic, name: named, size: total || bytes, storedBytes: total ? bytes : undefined, state: 'storing', sources: {}, problem: '' }));
  return { ...page, files: [...storing, ...page.files] };
}

/** A group has a reader of its name, which only the list of groups shows. If that list fails, all readers are shown. */
async function loadReaders(node) {
  const [{ readers }, { groups }] = await Promise.all([call('readers', { node }), call('groups', { node }).catch(() => ({ groups: [] }))]);
  const isOfGroup = ({ as, topic, pattern }) => groups.some(one => one.group === as && (pattern ? one.pattern === pattern : one.topic === topic));
  return { readers: readers.filter(reader => !isOfGroup(reader)), withGroups: readers };
}

/** The node lists topics by name, so those with a prefix begin just before it, and end at the first other one. */
async function loadTopics(node, after) {
  const prefix = find('topics-prefix').value;
  const last = Array.from(prefix).at(-1);
  const before = last && prefix.slice(0, -last.length) + (last.length > 1 ? '\ud7ff' : `${String.fromCharCode(last.charCodeAt(0) - 1)}\uffff`);
  const page = await call('topics', { node, most: TOPICS_PAGE, after: after ?? before });
  const topics = page.topics.filter(({ topic }) => topic.startsWith(prefix));
  return { ...page, topics, isAll: page.isAll || !page.topics.at(-1).topic.startsWith(prefix) };
}

const LOADERS = { topics: loadTopics, presence: loadPresence, files: loadFiles, readers: loadReaders };

export class Data {
  /** The callbacks get the topic or the reader that the user opens. */
  constructor(onTopic, onReader) {
    this.onTopic = onTopic;
    this.onReader = onReader;
    this.starts = []; // the last topic of each earlier page
    this.loading = new Map();
    find('topics-next').addEventListener('click', () => this.turn(() => this.starts.push(this.last)));
    find('topics-previous').addEventListener('click', () => this.turn(() => this.starts.pop()));
    ['rules', 'groups', 'readers', 'tables', 'files', 'members', 'presence']
      .forEach(list => onViewChange(list, () => this.load(list)));
    find('topics-prefix').addEventListener('input', () => this.turn(() => { this.starts = []; }));
    find('presence-watch').addEventListener('click', () => {
      this.watchPresence();
      find('presence-filter').focus();
    });
  }

  /** A witness has the list at hand. On any other node a watcher causes traffic, so the user starts it. */
  watchPresence() {
    if (!find('presence-watch').hidden) {
      find('presence-watch').hidden = true;
      find('presence-filter').hidden = false;
      set(find('presence-note'), 'asking the witnesses');
      this.refresh();
    }
  }

  /** Sets the node, and its time. The browser's clock may differ. */
  show(node, now) {
    this.now = now;
    if (node !== this.node) {
      this.node = node;
      this.turn(() => { this.starts = []; });
    }
  }

  turn(change) {
    change();
    find('topics-next').disabled = true;
    this.loading.clear();
    this.refresh();
  }

  refresh() {
    if (this.node !== undefined) {
      this.load('topics', this.starts.at(-1));
      this.load('rules');
      this.load('groups');
      this.load('readers');
      this.load('tables');
      this.load('files');
      this.load('members');
      if (find('presence-watch').hidden) {
        this.load('presence');
      }
    }
  }

  /** One request for each list at a time. The reply for an earlier node or page is dropped. */
  async load(list, after) {
    if (this.loading.has(list)) {
      return;
    }
    const request = LOADERS[list]?.(this.node, after) ?? call(list, { node: this.node });
    this.loading.set(list, request);
    const reply = await request.catch(error => ({ error }));
    if (this.loading.get(list) !== request) {
      return;
    }
    this.loading.delete(list);
    const all = reply[list] ?? [];
    const found = filter(list, all);
    const note = find(`${list}-note`);
    note.classList.toggle('error', !!reply.error);
    set(note, reply.error ? `Can't list the ${list}: ${visible(reply.error.message)}`
      : reply.problem ? visible(reply.problem) : all.length === 0 ? `No ${list}.` : found.note);
    find(list).hidden = all.length === 0;
    this[list](found.shown, reply);
  }

  topics(all, { sync: status, isAll = true }) {
    set(find('t-sync'), status ? describe(status)[0] : '–');
    set(find('t-replicas'), status?.replicas > 0 ? `with ${words.count(status.replicas, 'replica')}`
      : status?.state === 'in_sync' ? 'no other replica to sync with' : 'sync status');
    this.last = all.at(-1)?.topic;
    find('topics-next').disabled = isAll;
    find('topics-previous').disabled = this.starts.length === 0;
    find('topics-pages').hidden = isAll && this.starts.length === 0;
    const made = rows(find('topics'), all.map(one => one.topic), topic => {
      const one = row(8);
      name(one.cells[0], topic);
      one.cells[7].append(button('Tail', () => this.onTopic(this.node, topic)));
      return one;
    });
    for (const topic of all) {
      const { cells } = made.get(topic.topic);
      set(cells[1], count(topic.messages));
      set(cells[2], words.bytes(topic.bytes));
      age(cells[3], topic.oldest, this.now);
      age(cells[4], topic.newest, this.now);
      name(cells[5], retention(topic.retention));
      sync(cells[6], topic.sync);
    }
  }

  /** Only a node with a refusing rule has the section. */
  rules(all, { rules }) {
    find('refusing-rules').hidden = rules?.length === 0;
    const made = rows(find('rules'), all.map(one => one.rule), () => row(4));
    for (const { rule, percent, bytes, isStuck, waits, others } of all) {
      const { cells } = made.get(rule);
      const rest = others + Math.max(0, waits.length - WAITS_SHOWN);
      const lines = [...waits.slice(0, WAITS_SHOWN).map(wait => visible(wait.text)), ...(rest > 0 ? [`and ${count(rest)} more`] : [])];
      name(cells[0], rule);
      badge(cells[1], `${percent} %`, isStuck ? 'warn' : 'plain');
      set(cells[2], words.bytes(bytes));
      set(cells[3], lines.join('\n') || 'nothing');
    }
  }

  /** Only a hub has the section. An error shows it, with the cause. */
  groups(all, { groups }) {
    find('consumer-groups').hidden = groups?.length === 0;
    const byKey = new Map(all.map(one => [JSON.stringify([one.group, one.topic, one.pattern]), one]));
    const made = rows(find('groups'), [...byKey.keys()], key => {
      const { group: as, topic, pattern } = byKey.get(key);
      const one = row(9);
      name(one.cells[0], as);
      name(one.cells[1], pattern ? `${pattern} (pattern)` : topic);
      one.cells[8].append(button('Manage', () => this.onReader(this.node, pattern ? { pattern, as } : { topic, as })));
      return one;
    });
    this.blocked(groups ?? []);
    byKey.forEach(({ lag, deadLetters, members, hubs, blockedAuthors }, key) => {
      const { cells } = made.get(key);
      const active = hubs?.find(hub => hub.active);
      const replicating = hubs?.filter(hub => hub.replicating).length;
      if (hubs) {
        badge(cells[7], `${replicating} of ${hubs.length}, ${active ? `${active.peer.slice(0, 12)} active` : 'none active'}`,
          replicating === hubs.length && replicating > 1 ? 'good' : 'warn');
      } else {
        badge(cells[7], 'no standby', 'plain');
      }
      set(cells[2], count(lag));
      set(cells[3], count(deadLetters));
      cells[3].classList.toggle('error', deadLetters > 0);
      set(cells[4], count(members.reduce((sum, member) => sum + member.inFlight, 0)));
      const isStandby = active && blockedAuthors === undefined && members.length === 0;
      badge(cells[5], isStandby ? 'at the active hub' : words.count(members.length, 'instance'), members.length > 0 ? 'good' : lag > 0 && !active ? 'warn' : 'plain');
      name(cells[6], [...new Set(members.map(member => member.name ?? member.peer.slice(0, 12)))].join(', ') || '–');
    });
  }

  /** The messages that hold up their authors. Only the active hub of a group knows them. */
  blocked(groups) {
    const all = new Map(groups.flatMap(({ group, blocked = [] }) => blocked.map(one => [`${group} ${one.id}`, { ...one, group }])));
    const known = groups.filter(group => group.blockedAuthors !== undefined);
    const total = known.reduce((sum, group) => sum + group.blockedAuthors, 0);
    find('d-blocked').parentElement.hidden = groups.length === 0;
    set(find('d-blocked'), known.length === 0 ? '–' : count(total));
    set(find('d-blocked-words'), known.length < groups.length ? 'blocked authors; see the active hub' : 'authors blocked in a group');
    find('d-blocked').classList.toggle('error', total > 0);
    find('blocking-messages').hidden = all.size === 0;
    set(find('blocked-note'), total > all.size ? `These have waited longest, of ${count(total)}.` : '');
    const made = rows(find('blocked'), [...all.keys()], key => {
      const one = row(7);
      one.cells[5].className = 'why';
      one.cells[6].append(...(tabs.has('trace') ? [button('Trace', () => traceMessage(all.get(key).id))] : []));
      return one;
    });
    all.forEach((message, key) => {
      const { cells } = made.get(key);
      name(cells[0], message.name ?? message.author.slice(0, 8));
      name(cells[1], message.group);
      name(cells[2], message.key ?? '–');
      set(cells[3], count(message.attempts));
      set(cells[4], words.span(message.seconds));
      set(cells[5], visible(message.cause));
    });
  }

  readers(all, { withGroups }) {
    const total = field => withGroups?.reduce((sum, reader) => sum + reader[field], 0);
    set(find('t-lag'), count(total('lag')));
    set(find('t-letters'), count(total('deadLetters')));
    find('t-letters').classList.toggle('error', total('deadLetters') > 0);
    const byKey = new Map(all.map(reader => [JSON.stringify([reader.topic, reader.as]), reader]));
    const made = rows(find('readers'), [...byKey.keys()], key => {
      const { topic, pattern, as } = byKey.get(key);
      const one = row(6);
      name(one.cells[0], pattern ? `${pattern} (pattern)` : topic);
      name(one.cells[1], as);
      one.cells[5].append(button('Manage', () => this.onReader(this.node, pattern ? { pattern, as } : { topic, as })));
      return one;
    });
    byKey.forEach((reader, key) => {
      const { cells } = made.get(key);
      set(cells[2], count(reader.lag));
      set(cells[3], count(reader.deadLetters));
      cells[3].classList.toggle('error', reader.deadLetters > 0);
      badge(cells[4], ...(reader.isReading ? ['reading', 'good'] : ['stopped', 'plain']));
    });
  }

  /** An error leaves the section as it is: shown with the cause, or hidden in an open network. */
  members(all, { isPrivate, network, policy, self, error }) {
    if (!error) {
      find('membership').hidden = !isPrivate;
    }
    find('self').hidden = !isPrivate;
    find('publishing').hidden = self?.mayPublish === false;
    if (isPrivate) {
      const who = self.state === 'unknown' ? 'not admitted'
        : `member ${self.name}, role ${self.role}${self.state === 'active' ? '' : `, ${self.state}`}`;
      set(find('self'), visible(`${network}: ${who}, ${policy ? `policy ${policy}` : 'no policy yet'}`));
      find('self').classList.toggle('error', self.state !== 'active');
    }
    const made = rows(find('members'), all.map((member, i) => `${i}`), () => row(4));
    all.forEach((member, i) => {
      const { cells } = made.get(`${i}`);
      name(cells[0], member.name);
      name(cells[1], member.role);
      badge(cells[2], member.state, MEMBER_TONES[member.state]);
      const nodes = [...(member.isSelf ? ['this node'] : []),
        ...(member.connected.length > 0 ? [`${words.count(member.connected.length, 'node')} connected`] : [])];
      // A member at another hub or behind a gateway is healthy without one.
      badge(cells[3], nodes.join(', ') || 'none', nodes.length > 0 ? 'good' : 'plain');
    });
  }

  presence(all, { counts = {} }) {
    set(find('presence-counts'), Object.entries(counts).map(([state, number]) => `${count(number)} ${state}`).join(', '));
    const made = rows(find('presence'), all.map(one => one.peer), () => row(4));
    for (const one of all) {
      const { cells } = made.get(one.peer);
      name(cells[0], one.member ?? one.peer.slice(0, 12));
      cells[0].title = one.peer;
      badge(cells[1], one.state, PRESENCE_TONES[one.state]);
      age(cells[2], one.since, this.now);
      set(cells[3], one.witness.slice(0, 12));
    }
  }

  /** Only a node with files has the section. An error leaves it as it is. */
  files(all, { files, known, usedBytes, maxBytes, isAll }) {
    if (files) {
      find('stored-files').hidden = files.length === 0;
    }
    set(find('files-quota'), !files ? '' : `${words.bytes(usedBytes)} of ${words.bytes(maxBytes)} used, ${words.count(known, 'file')}`
      + (isAll ? '' : `; the filter searches the first ${FILES_PAGE}`));
    const made = rows(find('files'), all.map((file, i) => `${i}`), () => {
      const one = row(8);
      one.cells[4].append(document.createElement('progress'), document.createElement('span'));
      one.cells[4].firstChild.ariaLabel = 'Stored on this node';
      return one;
    });
    all.forEach((file, i) => {
      const { cells } = made.get(`${i}`);
      const [bar, percent] = cells[4].children;
      const share = file.size > 0 ? file.storedBytes / file.size : Number(file.state === 'stored');
      const sources = Object.entries(file.sources).map(([peer, bytes]) => `${peer.slice(0, 8)}: ${words.bytes(bytes)}`);
      name(cells[0], file.topic);
      name(cells[1], file.name || '(unnamed)');
      cells[1].classList.toggle('faint', !file.name);
      set(cells[2], words.bytes(file.size));
      badge(cells[3], ...(file.isUploading ? [`${file.state}, uploading`, 'warn'] : [file.state, FILE_TONES[file.state] ?? 'plain']));
      bar.value = share || 0;
      set(percent, Number.isNaN(share) ? '' : `${Math.floor(100 * share)} %`); // a stream has no size yet
      name(cells[5], sources.join(', ') || '–');
      set(cells[6], count(file.copies));
      set(cells[7], visible(file.problem));
      cells[7].className = 'error';
    });
  }

  /** Without a replica, a table can't know what it lacks. */
  tables(all, { sync: status }) {
    const made = rows(find('tables'), all.map((table, i) => `${i}`), () => row(5));
    all.forEach((table, i) => {
      const { cells } = made.get(`${i}`);
      name(cells[0], table.topic);
      name(cells[1], table.table === '' ? '(unnamed)' : table.table ?? '(unknown)');
      cells[1].classList.toggle('faint', !table.table);
      set(cells[2], count(table.keys));
      set(cells[3], words.bytes(table.bytes));
      const [state, tone] = !table.isOpen ? ['closed', 'plain']
        : !table.isComplete ? ['incomplete', 'warn']
          : status.replicas === 0 ? ['local data only', status.state === 'in_sync' ? 'plain' : 'warn']
            : status.state === 'in_sync' ? ['complete', 'good'] : describe(status);
      badge(cells[4], state + (table.isConfigured ? ', configured' : ''), tone);
    });
  }
}
