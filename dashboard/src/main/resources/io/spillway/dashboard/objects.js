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
    throw new Error(`This browser cannot reach the S3 endpoint ${new URL(url, location).origin}. Check s3.address, the firewall and the endpoint's certificate.`);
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
  // A part of a compressed body cannot be decoded.
  return beginning(response.body.getReader(), count).catch(() => new Blob(['\0']));
};

const content = async ({ kind, url }) => {
  const bytes = await firstBytes(url, kind === 'text' ? PREVIEW_BYTES : 1);
  const unsupported = make('p', { className: 'notice', textContent: 'This format has no preview. Download the object instead.' });
  switch (kind) {
    case 'download':
      location.assign(url);
      return [];
    case 'pdf':
      return [make('a', { className: 'button', href: url, target: '_blank', rel: 'noreferrer', textContent: 'Open the PDF in a new tab' })];
    case 'text': {
      const text = await bytes.text();
      return text.includes('\0') ? [unsupported] : [make('pre', { textContent: text, tabIndex: 0 }),
        make('small', { textContent: bytes.size < PREVIEW_BYTES ? '' : 'The first 64 KiB are shown.' })];
    }
    default:
      return [make(kind, { src: url, alt: 'Preview', controls: true, onerror: ({ target }) => target.replaceWith(unsupported) })];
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
  }
});
