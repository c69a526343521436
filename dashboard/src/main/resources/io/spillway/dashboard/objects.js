// Selection, downloads and previews in the object browser.
const PREVIEW_BYTES = 64 * 1024;
const boxes = () => [...document.querySelectorAll('#keys tbody [type=checkbox]')];
const make = (tag, properties) => Object.assign(document.createElement(tag), properties);

const showSelection = () => {
  const chosen = boxes().filter(box => box.checked);
  document.querySelectorAll('[data-selection]').forEach(button => { button.disabled = !chosen.length; });
  document.getElementById('selected')?.replaceChildren(['folder', 'object'].flatMap(kind => {
    const count = chosen.filter(box => box.name.startsWith(kind)).length;
    return count ? [`${count} ${kind}${count === 1 ? '' : 's'}`] : [];
  }).join(' and '));
  const names = chosen.slice(0, 8).map(box => box.ariaLabel.replace('Select ', ''));
  document.getElementById('selected-names')?.replaceChildren(
    ...[...names, ...chosen.length > names.length ? [`and ${chosen.length - names.length} more`] : []].map(textContent => make('li', { textContent })));
};

document.getElementById('keys')?.addEventListener('change', ({ target }) => {
  if (target.id === 'select-all') {
    boxes().forEach(box => { box.checked = target.checked; });
  }
  showSelection();
});

// An object of an earlier moment is sent whole, whatever range was asked for.
const beginning = async (reader, count) => {
  let bytes = new Blob();
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    bytes = new Blob([bytes, part.value]);
    if (bytes.size > count) {
      await reader.cancel();
      break;
    }
  }
  return bytes.slice(0, count);
};

// A failed download or media element gives no reason, so the first bytes are always fetched first.
const firstBytes = async (url, count) => {
  const response = await fetch(url, { headers: { Range: `bytes=0-${count - 1}` }, cache: 'no-store' }).catch(() => {
    throw new Error(`This browser cannot reach the S3 endpoint ${new URL(url, location).origin}. Check s3.url or s3.address, the firewall and the endpoint's certificate.`);
  });
  // An empty object has no range to satisfy.
  if (response.status === 416) {
    return new Blob();
  }
  if (!response.ok) {
    // The S3 endpoint answers in XML, and the dashboard with a page.
    const error = new DOMParser().parseFromString(await response.text(), 'text/html');
    throw new Error(error.querySelector('message, main .empty [role=alert]')?.textContent ?? `The S3 endpoint answered ${response.status}.`);
  }
  return beginning(response.body.getReader(), count);
};

const isText = text => !text.includes('\0') && text.split('\uFFFD').length <= 2 + text.length / 10;

// The browser decodes a Content-Encoding only from the start of a whole response, which is cancelled after the preview's bytes.
const decodedBytes = url => fetch(url, { cache: 'no-store' }).then(response => response.ok ? beginning(response.body.getReader(), PREVIEW_BYTES) : null)
  .catch(() => null);

// The url gives the stored bytes. The encoded one also has the object's Content-Encoding, which may be false.
const content = async ({ kind, url, encoded }) => {
  const bytes = await firstBytes(url, kind === 'text' ? PREVIEW_BYTES : 4);
  const unsupported = make('p', { className: 'notice', textContent: 'This format has no preview. Download the object instead.' });
  switch (kind) {
    case 'download':
      location.assign(url);
      return [];
    case 'pdf':
      return [make('a', { className: 'button', href: await bytes.text() === '%PDF' ? url : encoded ?? url, target: '_blank', rel: 'noreferrer', textContent: 'Open the PDF in a new tab' })];
    case 'text': {
      const shown = isText(await bytes.text()) || !encoded ? bytes : await decodedBytes(encoded) ?? bytes;
      const text = await shown.text();
      return isText(text) ? [make('pre', { textContent: text, tabIndex: 0 }),
        make('small', { textContent: shown.size < PREVIEW_BYTES ? '' : 'The first 64 KiB are shown.' })] : [unsupported];
    }
    default: {
      const others = encoded ? [encoded] : [];
      const onerror = ({ target }) => others.length ? target.setAttribute('src', others.pop()) : target.replaceWith(unsupported);
      return [make(kind, { src: url, alt: 'Preview', controls: true, onerror })];
    }
  }
};

document.body.addEventListener('htmx:load', async ({ target }) => {
  const preview = target.matches('.preview[data-kind]') ? target : target.querySelector('.preview[data-kind]');
  if (target.closest('#keys')) {
    showSelection();
  } else if (preview) {
    preview.replaceChildren(...await content(preview.dataset)
      .catch(error => [make('p', { className: 'notice bad', textContent: error.message })]));
  }
});

// After a redirect, htmx keeps the button busy until the next page, which a download never brings.
document.body.addEventListener('htmx:beforeOnLoad', event => {
  const url = event.detail.xhr.getResponseHeader('HX-Redirect');
  if (url?.includes('/zip/')) {
    event.preventDefault();
    location.assign(url);
  }
});

document.addEventListener('click', ({ target }) => {
  if (target.id === 'copy-link') {
    // The clipboard API is missing on plain HTTP.
    document.getElementById('shared').select();
    target.textContent = document.execCommand('copy') ? 'Copied' : 'Press Ctrl+C';
  } else if (target.dataset.policyExample) {
    target.form.elements.document.value = JSON.stringify({
      Version: '2012-10-17',
      Statement: [{ Effect: 'Allow', Principal: '*', Action: 's3:GetObject', Resource: `arn:aws:s3:::${target.dataset.policyExample.split('~').pop()}/public/*` }],
    }, null, 2);
    target.form.elements.document.dispatchEvent(new Event('input', { bubbles: true }));
  }
});
