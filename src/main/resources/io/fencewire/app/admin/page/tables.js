// The tables. A row has a key and is changed in place, so that focus stays where it is.
import { visible } from './text.js';

export const words = {
  micros: micros => micros < 1000 ? `${micros} µs` : `${(micros / 1000).toFixed(1)} ms`,
  age(millis) {
    const seconds = Math.floor(millis / 1000);
    const minutes = Math.floor(seconds / 60);
    return minutes === 0 ? `${seconds} s`
      : minutes < 60 ? `${minutes} min ${seconds % 60} s` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
  },
  bytes: count => count < 1024 ? `${count} B`
    : count < 1048576 ? `${(count / 1024).toFixed(1)} KiB`
      : count < 1073741824 ? `${(count / 1048576).toFixed(1)} MiB` : `${(count / 1073741824).toFixed(1)} GiB`,
  span(seconds) {
    const [size, unit] = [[86400, 'd'], [3600, 'h'], [60, 'min']]
      .find(([one]) => seconds >= 2 * one || seconds === one) ?? [1, 's'];
    return `${Math.max(0, Math.floor(seconds / size))} ${unit}`;
  },
  count: (number, one, many = `${one}s`) => `${number.toLocaleString()} ${number === 1 ? one : many}`,
  time: millis => new Date(millis).toLocaleTimeString(),
  /** As the log shows it, and as `fencewire disconnect` takes it. */
  token: token => token.slice(0, token.indexOf('@') + 9),
  member: ({ member, memberState }) => !member ? '' : ` ${visible(member)}${memberState === 'active' ? '' : ` (${memberState})`}`,
  through: ({ through }) => through ? `, through ${through.slice(0, 8)}` : '',
  /** A direct connection is the usual one, and a relayed one is known by its relay. */
  path: ({ path, pathReason }) =>
    ({ punched: ', punched', web_socket: ', WebSocket' }[path] ?? '') + (pathReason ? ` (${visible(pathReason)})` : ''),
};

const ROWS_STEP = 100;
const SVG = 'http://www.w3.org/2000/svg';

export function set(cell, text) {
  if (cell.textContent !== text) {
    cell.textContent = text;
  }
}

/** Sets a user's name. A long one is cut, and is whole in the tooltip. */
export function name(cell, text) {
  const shown = cell.firstElementChild ?? cell.appendChild(document.createElement('bdi'));
  shown.className = 'name';
  shown.title = visible(text);
  set(shown, shown.title);
}

export function badge(cell, text, tone) {
  const shown = cell.firstElementChild ?? cell.appendChild(document.createElement('span'));
  shown.className = `badge ${tone}`;
  set(shown, text);
}

export function button(text, onClick) {
  const made = document.createElement('button');
  made.textContent = text;
  made.addEventListener('click', onClick);
  return made;
}

/** Makes each header with data-sort a button. The result has the chosen field, and whether its order is reversed. */
export function sortable(table, onChange) {
  const order = { field: undefined, isReversed: false };
  const headers = [...table.querySelectorAll('th[data-sort]')];
  for (const header of headers) {
    header.replaceChildren(button(header.textContent, () => {
      order.isReversed = order.field === header.dataset.sort && !order.isReversed;
      order.field = header.dataset.sort;
      headers.forEach(one => { one.ariaSort = one !== header ? null : order.isReversed ? 'descending' : 'ascending'; });
      onChange();
    }));
  }
  return order;
}

const views = new Map();

/** Calls back when the user filters or sorts a list, or wants more of its rows. */
export function onViewChange(list, onChange) {
  const view = { order: sortable(document.getElementById(list), onChange), limit: ROWS_STEP };
  view.more = button('Show more', () => {
    view.limit += ROWS_STEP;
    onChange();
  });
  view.more.hidden = true;
  document.getElementById(`${list}-note`).after(view.more);
  document.getElementById(`${list}-filter`).addEventListener('input', onChange);
  views.set(list, view);
}

const COLLATOR = new Intl.Collator(undefined, { numeric: true });

/** The first items that have each word of a list's filter, in the chosen order, and a note that counts them. */
export function filter(list, all) {
  const view = views.get(list);
  if (!view) {
    return { shown: all, note: '' };
  }
  const wanted = document.getElementById(`${list}-filter`).value.toLowerCase().split(/\s+/).filter(Boolean);
  const found = all.filter(item => {
    const text = wanted.length === 0 ? '' : Object.values(item).flat().filter(value => typeof value === 'string').join(' ').toLowerCase();
    return wanted.every(word => text.includes(word));
  });
  const { field, isReversed } = view.order;
  if (field) {
    found.sort((a, b) => (isReversed ? -1 : 1) * COLLATOR.compare(a[field] ?? '', b[field] ?? ''));
  }
  view.more.hidden = found.length <= view.limit;
  const matches = wanted.length === 0 ? '' : `The filter matches ${found.length.toLocaleString()} of ${all.length.toLocaleString()}. `;
  const cut = view.more.hidden ? '' : `The first ${view.limit.toLocaleString()} of ${found.length.toLocaleString()} are shown.`;
  return { shown: found.slice(0, view.limit), note: matches + cut };
}

/** Brings the rows of a table body into the order of the keys, making and removing what must be. */
export function rows(table, keys, make) {
  const body = table.tBodies[0];
  const known = new Map([...body.rows].map(row => [row.dataset.key, row]));
  let next = body.firstElementChild;
  for (const key of keys) {
    let row = known.get(key);
    known.delete(key);
    if (!row) {
      row = make(key);
      row.dataset.key = key;
    }
    if (row === next) {
      next = next.nextElementSibling;
    } else {
      body.insertBefore(row, next);
    }
  }
  known.forEach(row => row.remove());
  return new Map([...body.rows].map(row => [row.dataset.key, row]));
}

export function row(cells, open) {
  const made = document.createElement('tr');
  for (let i = 0; i < cells; i++) {
    made.append(document.createElement('td'));
  }
  if (open) {
    made.tabIndex = 0;
    made.addEventListener('click', open);
    made.addEventListener('keydown', key => {
      if (key.key === 'Enter' || key.key === ' ') {
        key.preventDefault();
        open();
      }
    });
  }
  return made;
}

function spark(course) {
  const svg = document.createElementNS(SVG, 'svg');
  svg.setAttribute('width', 80);
  svg.setAttribute('height', 18);
  svg.setAttribute('aria-hidden', 'true');
  const high = Math.max(...course);
  const path = document.createElementNS(SVG, 'path');
  path.setAttribute('d', course
    .map((value, i) => `${i ? 'L' : 'M'}${i * 2} ${(17 - 16 * value / high).toFixed(1)}`).join(''));
  svg.append(path);
  return svg;
}

export function connections(table, peers, courses, open) {
  const sorted = [...peers].sort((a, b) => a.peer < b.peer ? -1 : 1);
  const { shown, note } = filter(table.id, sorted);
  set(document.getElementById(`${table.id}-note`), note);
  const latest = new Map(shown.map(peer => [peer.token, peer]));
  const made = rows(table, [...latest.keys()], token => row(9, () => open(latest.get(token) ?? { token })));
  latest.forEach((peer, token) => {
    const cells = made.get(token).cells;
    set(cells[0], peer.peer.slice(0, 12) + (peer.member ? ` ${visible(peer.member)} (${visible(peer.role)})` : ''));
    cells[0].title = `${peer.peer} ${peer.through ? `through ${peer.through}` : `at ${peer.address}`}`;
    set(cells[1], peer.direction + words.through(peer) + words.path(peer));
    set(cells[2], peer.state);
    set(cells[3], peer.ageMillis === undefined ? '–' : words.age(peer.ageMillis));
    set(cells[4], words.token(token));
    cells[4].title = token;
    cells[5].replaceChildren(
      peer.rtt ? words.micros(peer.rtt.smoothedMicros) : '–', ...(courses.has(token) ? [spark(courses.get(token))] : []));
    set(cells[6], words.bytes(peer.bytesIn ?? 0));
    set(cells[7], words.bytes(peer.bytesOut ?? 0));
    set(cells[8], words.bytes(peer.queuedBytes ?? 0));
  });
}

export function ended(table, events, open) {
  const byId = new Map(events.map(event => [`${event.session}${event.event}`, event]));
  const made = rows(table, [...byId.keys()], id => row(5, () => open(byId.get(id))));
  byId.forEach((event, id) => {
    const cells = made.get(id).cells;
    set(cells[0], words.time(event.at));
    set(cells[1], event.peer.slice(0, 12) + words.member(event));
    set(cells[2], event.token ? words.token(event.token) : '–');
    set(cells[3], event.reason);
    set(cells[4], event.why);
    cells[4].className = 'why';
  });
}

export function bars(table, counts) {
  const sorted = Object.entries(counts).sort((a, b) => b[1] - a[1]);
  const most = sorted[0]?.[1] ?? 1;
  const made = rows(table, sorted.map(([word]) => word), () => {
    const one = row(3);
    one.cells[2].append(document.createElement('progress'));
    return one;
  });
  for (const [word, count] of sorted) {
    const cells = made.get(word).cells;
    set(cells[0], word);
    set(cells[1], count.toLocaleString());
    const bar = cells[2].firstElementChild;
    bar.max = most;
    bar.value = count;
    bar.setAttribute('aria-label', `${word}: ${count}`);
  }
}
