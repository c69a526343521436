// A module may exceed one request, so it is uploaded in parts before its form is sent.
async function uploadModule(file, account) {
  const partBytes = 512 << 10;
  if (file.size > 16 << 20) {
    throw new Error('The module is larger than 16 MiB; build it in release mode, without debug information.');
  }
  const parts = [];
  for (let start = 0; start < file.size; start += partBytes) {
    const bytes = new Uint8Array(await file.slice(start, start + partBytes).arrayBuffer());
    const response = await fetch('/functions/parts', {
      method: 'POST',
      headers: { ...JSON.parse(document.body.getAttribute('hx-headers')), 'HX-Request': 'true', 'Content-Type': 'application/json' },
      body: JSON.stringify({ account, module: btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join('')) }),
    }).catch(() => {
      throw new Error('The connection to the appliance failed. Try again.');
    });
    const text = await response.text();
    if (!response.ok) {
      throw new Error(response.status === 401 ? 'The session has ended; log in again.' : new DOMParser().parseFromString(text, 'text/html').querySelector('[data-reason]')?.textContent
        ?? `The request ended with status ${response.status}. Reload the page.`);
    }
    parts.push(text);
  }
  return parts.join('\n');
}

document.body.addEventListener('htmx:confirm', async event => {
  const form = event.target;
  if (!form.matches('form:has([data-module])')) {
    return;
  }
  event.preventDefault();
  const answer = form.nextElementSibling;
  form.classList.add('htmx-request');
  answer.textContent = 'Uploading and compiling…';
  answer.scrollIntoView({ block: 'nearest' });
  try {
    form.elements.parts.value = await uploadModule(form.querySelector('[data-module]').files[0], form.elements.account.value);
    form.addEventListener('htmx:afterRequest', () => answer.lastChild?.nodeType === Node.TEXT_NODE && answer.lastChild.remove(), { once: true });
    event.detail.issueRequest(true);
  } catch (error) {
    form.classList.remove('htmx-request');
    answer.replaceChildren();
    htmx.trigger(form, 'htmx:failed', { message: error.message });
  }
});
