// What every control does: it acts once, asks before it overwrites, and shows its result or its failure in view.
const RETRY_MILLIS = 3000;
const on = (name, listener) => document.body.addEventListener(`htmx:${name}`, listener);
const isPressed = trigger => ['click', 'submit'].includes(trigger?.type);
// A refresh replaces a control with an equal one, so controls are known by their requests.
const nameOf = control => `${control.getAttribute('hx-post') ?? control.getAttribute('hx-get') ?? control.getAttribute('action')} ${control.getAttribute('value')}`;
const failures = new Map();
const repeats = new WeakMap();
const confirmations = new WeakMap();

// The second click of a double click may come after the answer to the first.
document.addEventListener('click', event => {
  const button = event.target.closest('button');
  if (event.detail > 1 && (button?.matches('[hx-post]') || button?.type === 'submit' && button.form)) {
    event.preventDefault();
    event.stopPropagation();
  }
}, true);

document.body.addEventListener('htmx:confirm', event => {
  const { elt, triggeringEvent, issueRequest } = event.detail;
  if (isPressed(triggeringEvent) && elt.matches('.htmx-request')) {
    event.preventDefault();
    event.stopPropagation();
  } else {
    repeats.set(elt, () => issueRequest(true));
  }
}, true);

const placeBeside = (control, failure) => {
  const dialog = document.querySelector('dialog[open]');
  let host = control.closest('.sheet, p, .deeds, form, td') ?? control;
  while (host.parentElement.matches('.deeds, .title')) {
    host = host.parentElement;
  }
  if (dialog && !dialog.contains(control) && control.dataset.dialog === dialog.id) {
    dialog.append(failure);
  } else if (host.matches('td')) {
    host.append(failure);
  } else if (host.nextElementSibling?.matches('.answer')) {
    host.nextElementSibling.prepend(failure);
  } else {
    host.after(failure);
  }
};

const clearFailure = name => {
  failures.get(name)?.remove();
  failures.delete(name);
};

const showFailure = (control, heading, message, pressed) => {
  const failure = Object.assign(document.createElement('p'), { className: 'alarm failure', role: 'alert', pressed });
  failure.append(Object.assign(document.createElement('strong'), { textContent: heading }), ` ${message}`);
  clearFailure(nameOf(control));
  failures.set(nameOf(control), failure);
  placeBeside(control, failure);
  if (pressed) {
    failure.scrollIntoView({ block: 'nearest' });
  }
};

// Only the dashboard's own words are shown. A proxy in front of it may answer with anything.
const explain = ({ status, response }) => {
  const reason = new DOMParser().parseFromString(response, 'text/html').querySelector('[data-reason]')?.textContent;
  return reason !== undefined ? ['Not done.', reason]
    : status === 403 ? ['Not done.', 'This page belongs to an earlier login, or a proxy refused the request. Reload the page.']
      : ['No usable answer.', `The request ended with status ${status}. Check whether it took effect before you try again.`];
};

on('configRequest', ({ detail }) => {
  if (confirmations.has(detail.elt)) {
    detail.headers['X-Spillway-Overwrite'] = confirmations.get(detail.elt);
    confirmations.delete(detail.elt);
  }
});

on('beforeSend', ({ detail: { elt, requestConfig } }) => {
  if (isPressed(requestConfig.triggeringEvent)) {
    [...failures].filter(([, failure]) => failure.pressed).forEach(([name]) => clearFailure(name));
  }
  clearFailure(nameOf(elt));
});

// An error replaces nothing, so the input stays. A failed refresh is reported by live.js, and a 401 leads to the login.
on('beforeOnLoad', event => {
  const { elt, xhr, requestConfig } = event.detail;
  if (xhr.status < 400 || xhr.getResponseHeader('HX-Redirect')) {
    return;
  }
  event.preventDefault();
  const [heading, message] = explain(xhr);
  const version = xhr.getResponseHeader('X-Spillway-Overwrite');
  if (version && confirm(`${message} Replace it?`)) {
    confirmations.set(elt, version);
    setTimeout(repeats.get(elt));
  } else if (!isRefresh(event)) {
    showFailure(elt, heading, message, isPressed(requestConfig.triggeringEvent));
    htmx.trigger(elt, 'refused', { status: xhr.status, message, declined: Boolean(version) });
  }
});

// A form that only asks for a page tries it first, because an error page would take the form and its input away.
document.addEventListener('submit', async event => {
  const form = event.target;
  if (event.defaultPrevented) {
    return;
  }
  event.preventDefault();
  const url = new URL(form.getAttribute('action') ?? location.pathname, location);
  url.search = new URLSearchParams(new FormData(form));
  clearFailure(nameOf(form));
  form.classList.add('htmx-request');
  const response = await fetch(url).catch(() => null);
  form.classList.remove('htmx-request');
  if (!response) {
    showFailure(form, 'No answer.', 'The connection to the appliance failed. Try again.', true);
  } else if (response.ok) {
    location.assign(url);
  } else {
    showFailure(form, ...explain({ status: response.status, response: await response.text() }), true);
  }
});

on('sendError', event => {
  const { elt, requestConfig } = event.detail;
  if (isPressed(requestConfig.triggeringEvent)) {
    showFailure(elt, 'No answer.', 'The connection to the appliance failed. Check whether this took effect before you try again.', true);
  } else if (!isRefresh(event)) {
    showFailure(elt, 'No answer.', 'The connection to the appliance failed. The page keeps trying.', false);
    if (!elt.matches('[hx-trigger*=every]')) {
      setTimeout(repeats.get(elt), RETRY_MILLIS);
    }
  }
});

on('failed', ({ detail: { elt, message } }) => showFailure(elt, 'Not done.', message, true));

on('afterSwap', ({ target, detail: { requestConfig } }) => {
  const controls = [...document.querySelectorAll('[hx-post], [hx-get]')];
  for (const [name, failure] of [...failures].filter(([, one]) => !one.isConnected)) {
    const control = controls.find(one => nameOf(one) === name);
    if (control) {
      placeBeside(control, failure);
    } else if (failure.pressed) {
      target.prepend(failure);
    } else {
      failures.delete(name);
    }
  }
  if (requestConfig?.verb === 'post' && isPressed(requestConfig.triggeringEvent)) {
    const secret = target.querySelector('.secret');
    (secret ?? target).scrollIntoView({ block: secret ? 'center' : 'nearest' });
    if (secret) {
      // The same form would make a second key.
      requestConfig.elt.reset?.();
    }
  }
});

// A select fills another field with what belongs to the chosen option.
document.addEventListener('change', ({ target }) => {
  if (target.dataset.fills) {
    target.form.elements[target.dataset.fills]?.setAttribute('value', target.selectedOptions[0].dataset.value ?? '');
  }
});
