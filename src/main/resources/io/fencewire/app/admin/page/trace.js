// The trace of a message: which hubs have it, and what each consumer group has done with it.
import { call } from './api.js';
import { badge, button, name, row, set, words } from './tables.js';
import { tabs } from './tabs.js';
import { visible } from './text.js';

const find = id => document.getElementById(id);
const TIMEOUT_MILLIS = 30000;
const TONES = { stored: 'good', handled: 'good', dead_letter: 'bad', waiting: 'warn', missing: 'warn', skipped: 'warn' };
const label = node => node.name ?? node.peer.slice(0, 8);
let node;
let latest;

function element(tag, text, className = '') {
  return Object.assign(document.createElement(tag), { textContent: visible(text), className });
}

function line(subject, state, text, behind) {
  const made = row(3);
  name(made.cells[0], subject);
  badge(made.cells[1], state.replace('_', ' '), TONES[state] ?? 'plain');
  made.cells[2].className = 'why';
  made.cells[2].append(visible(text), ...(behind ? [' ', button('Trace that one', () => traceMessage(behind))] : []));
  return made;
}

function describe(message) {
  const made = document.createElement('article');
  const table = document.createElement('table');
  table.createTBody().append(
    ...message.hubs.map(hub => line(`Hub ${label(hub)}`, hub.state, hub.problem ?? '')),
    ...message.groups.map(group => line(`Group ${group.group}`, group.state, group.text, group.behind)));
  const scroll = element('div', '', 'scroll');
  scroll.append(table);
  made.append(
    element('h3', [`From ${message.authorName ?? message.author.slice(0, 8)}`, message.topic && `on ${message.topic}`,
      message.key && `with the key ${message.key}`, message.seconds !== null && `${words.span(message.seconds)} ago`].filter(Boolean).join(', ')),
    element('p', message.id, 'faint'),
    scroll,
    ...message.problems.map(problem => element('p', problem, 'error')),
    element('p', message.device ? `No hub that has answered has it. Unless it was deleted there, it is in its author's outbox. ${message.device.summary}` : ''));
  return made;
}

async function trace(query) {
  const request = call('trace', { ...query, node }, undefined, TIMEOUT_MILLIS);
  latest = request;
  set(find('trace-note'), 'asking the hubs');
  find('trace-note').classList.remove('error');
  find('trace-result').replaceChildren();
  const { messages = [], searches = [], error } = await request.catch(failure => ({ error: failure }));
  if (latest === request) {
    find('trace-note').classList.toggle('error', !!error);
    set(find('trace-note'), error ? visible(`Can't trace: ${error.message}`) : [
      ...(messages.length === 0 ? ['No message was found. It may be in its author\'s outbox, or beyond what was searched.'] : []),
      ...searches.map(hub => visible(`Hub ${label(hub)} ${hub.text}.`))].join('\n'));
    find('trace-result').replaceChildren(...messages.map(describe));
  }
}

/** Opens the tab, and traces the message with this id. */
export function traceMessage(id) {
  find('trace-id').value = id;
  tabs.open('trace');
  trace({ id });
}

export function startTrace(hub) {
  node = hub;
}

find('trace-by-id').addEventListener('submit', event => {
  event.preventDefault();
  trace({ id: find('trace-id').value });
});
find('trace-by-key').addEventListener('submit', event => {
  event.preventDefault();
  const topic = find('trace-topic').value;
  trace({ [topic.includes('*') ? 'pattern' : 'topic']: topic, key: find('trace-key').value });
});
