// A text area with data-draft keeps its unsaved text in this tab, also across a login. Other fields may hold secrets, so
// they are never stored.
const owner = `${document.querySelector('.who span').title} ${JSON.parse(document.body.getAttribute('hx-headers'))['X-Spillway-Namespace']}`;
const here = location.pathname + location.search;
const keyOf = area => `${owner} ${here} ${area.dataset.draft}`;
const drafts = root => [...root.querySelectorAll('[data-draft]')];

// A browser may forbid the storage, or it may be full. The page works without it.
const storage = action => {
  try {
    return action(sessionStorage);
  } catch {
    return null;
  }
};

// The draft remembers which version it began with, so that saving it over a newer one asks first.
const save = area => storage(store => store.setItem(keyOf(area), JSON.stringify({ text: area.value, seen: area.form.elements.seen?.value })));
const forget = area => storage(store => store.removeItem(keyOf(area)));

const createNotice = (text, label, onclick) => {
  const notice = Object.assign(document.createElement('p'), { className: 'notice', textContent: `${text} ` });
  notice.append(Object.assign(document.createElement('button'), { type: 'button', className: 'quiet', textContent: label, onclick }));
  return notice;
};

const restore = area => {
  const draft = JSON.parse(storage(store => store.getItem(keyOf(area))));
  if (!draft || draft.text === area.value) {
    forget(area);
    return;
  }
  area.value = draft.text;
  if (area.form.elements.seen) {
    area.form.elements.seen.value = draft.seen;
  }
  area.form.before(createNotice('This is your unsaved draft.', 'Discard the draft', () => {
    forget(area);
    location.reload();
  }));
  // The dialog stays closed, because each action on the page loads the page again.
  const dialog = area.closest('dialog');
  if (dialog) {
    document.getElementById('main').prepend(createNotice(`You have an unsaved draft under "${dialog.ariaLabel}".`, 'Open the draft', () => dialog.showModal()));
  }
  area.closest('details')?.setAttribute('open', '');
};

drafts(document).forEach(restore);
document.addEventListener('input', ({ target }) => target.matches('[data-draft]') && save(target));
document.body.addEventListener('htmx:afterSwap', ({ target }) => target.matches('.sheet') && drafts(target).forEach(save));

document.body.addEventListener('htmx:beforeOnLoad', ({ detail: { elt, xhr } }) => {
  if (elt.matches('.who')) {
    storage(store => store.clear());
  } else if (xhr.status === 401) {
    storage(store => drafts(document).some(area => store.getItem(keyOf(area))) && store.setItem(owner, here));
  } else if (xhr.status === 204 && elt.closest('form')) {
    drafts(elt.closest('form')).forEach(forget);
  }
});

// After a login that ended over a draft, the same person continues there.
const interrupted = storage(store => store.getItem(owner));
if (interrupted) {
  storage(store => store.removeItem(owner));
  location.replace(location.origin + interrupted);
}
