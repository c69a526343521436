// Uploads files straight to the S3 port. The dashboard presigns each request, and starts and completes multipart uploads.
const PART_BYTES = 16 * 1024 * 1024;
const MAX_PARTS = 10000;
const PARALLEL_FILES = 3;
const ATTEMPTS = 3;
// After so many failures the cause is common to all files, and the rest is not tried.
const MAX_FAILURES = 10;
const panel = document.getElementById('uploads');
let batch;

const step = async (name, path, fields) => {
  const response = await fetch(`${panel.dataset.url}/${name}?key=${panel.dataset.prefix}${encodeURIComponent(path)}`, {
    method: 'POST',
    headers: { ...JSON.parse(document.body.getAttribute('hx-headers')), 'HX-Request': 'true' },
    body: new URLSearchParams(fields),
  }).catch(() => {
    throw Object.assign(new Error('The dashboard does not answer.'), { transient: true });
  });
  const text = await response.text();
  if (!response.ok) {
    const message = response.status === 401 ? 'The session has ended; log in again.' : new DOMParser().parseFromString(text, 'text/html').querySelector('[data-reason]')?.textContent
      ?? `The request ended with status ${response.status}. Reload the page.`;
    throw Object.assign(new Error(message), { transient: response.status >= 500 });
  }
  return text;
};

const SHIFTS = [7, 12, 17, 22, 5, 9, 14, 20, 4, 11, 16, 23, 6, 10, 15, 21];
const SINES = Int32Array.from({ length: 64 }, (_, step) => Math.abs(Math.sin(step + 1)) * 2 ** 32);

// Returns the Content-MD5 (RFC 1321) that a bucket with retention demands. Browsers have no MD5, and no digest at all on plain HTTP.
const md5 = async blob => {
  const padded = new DataView((await blob.arrayBuffer()).transferToFixedLength(Math.ceil((blob.size + 9) / 64) * 64));
  padded.setUint8(blob.size, 0x80);
  padded.setBigUint64(padded.byteLength - 8, BigInt(blob.size) * 8n, true);
  const state = Int32Array.of(0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476);
  for (let block = 0; block < padded.byteLength; block += 64) {
    let a = state[0], b = state[1], c = state[2], d = state[3];
    for (let step = 0; step < 64; step++) {
      const round = step >> 4;
      const mixed = round === 0 ? b & c | ~b & d : round === 1 ? d & b | ~d & c : round === 2 ? b ^ c ^ d : c ^ (b | ~d);
      const word = (round === 0 ? step : round === 1 ? 5 * step + 1 : round === 2 ? 3 * step + 5 : 7 * step) & 15;
      const sum = a + mixed + SINES[step] + padded.getInt32(block + 4 * word, true) | 0;
      const shift = SHIFTS[4 * round + (step & 3)];
      a = d;
      d = c;
      c = b;
      b = b + (sum << shift | sum >>> 32 - shift) | 0;
    }
    state[0] += a;
    state[1] += b;
    state[2] += c;
    state[3] += d;
  }
  return btoa(String.fromCharCode(...new Uint8Array(state.buffer)));
};

// Unlike fetch, XMLHttpRequest reports the progress of a request body.
const put = (url, blob, progress) => md5(blob).then(checksum => new Promise((resolve, reject) => {
  const { signal } = batch.cancellation;
  signal.throwIfAborted();
  const request = new XMLHttpRequest();
  const abort = () => request.abort();
  signal.addEventListener('abort', abort);
  request.upload.onprogress = event => progress(event.loaded);
  request.onloadend = () => {
    signal.removeEventListener('abort', abort);
    if (request.status === 200) {
      resolve(request.getResponseHeader('ETag').replaceAll('"', ''));
      return;
    }
    const message = request.status
      ? request.responseXML?.querySelector('Message')?.textContent ?? `The S3 endpoint answered ${request.status}.`
      : `This browser cannot reach the S3 endpoint ${new URL(url).origin}. Check s3.url or s3.address, the firewall and the endpoint's certificate.`;
    reject(Object.assign(new Error(message), { transient: !signal.aborted && (!request.status || request.status >= 500) }));
  };
  request.open('PUT', url);
  request.setRequestHeader('Content-MD5', checksum);
  request.send(blob);
}));

const retry = async action => {
  for (let attempt = 1; ; attempt++) {
    try {
      return await action();
    } catch (error) {
      if (!error.transient || attempt === ATTEMPTS) {
        throw error;
      }
      await new Promise(resolve => setTimeout(resolve, 500 * attempt ** 2));
    }
  }
};

const send = async ({ file, path }, progress) => {
  const type = { 'content-type': file.type || 'application/octet-stream' };
  if (file.size <= PART_BYTES) {
    await retry(async () => put(await step('whole', path, type), file, progress));
    return;
  }
  const size = Math.max(PART_BYTES, Math.ceil(file.size / MAX_PARTS));
  const upload = await step('start', path, type);
  try {
    const etags = [];
    for (let offset = 0; offset < file.size; offset += size) {
      etags.push(await retry(async () => put(await step('part', path, { upload, part: etags.length + 1 }),
        file.slice(offset, offset + size), sent => progress(offset + sent))));
    }
    await retry(() => step('complete', path, { upload, etags: etags.join(' ') }));
  } catch (error) {
    // The first error is the one to report.
    await step('abort', path, { upload }).catch(() => {});
    throw error;
  }
};

const show = () => {
  const state = batch.workers ? 'Uploading:' : batch.cancellation.signal.aborted ? 'Stopped after' : 'Uploaded';
  panel.hidden = false;
  panel.querySelector('h2').textContent = `${state} ${batch.done} of ${batch.files} ${batch.files === 1 ? 'file' : 'files'}${batch.failed ? `, ${batch.failed} failed` : ''}`;
  panel.querySelector('button').hidden = !batch.workers;
};

const addRow = (textContent, className = '') => panel.querySelector('ul')
  .appendChild(Object.assign(document.createElement('li'), { textContent, className }));

const transfer = async item => {
  const row = addRow(item.path);
  let counted = 0;
  const progress = sent => {
    batch.sent += sent - counted;
    counted = sent;
    row.textContent = `${item.path}: ${Math.floor(100 * sent / (item.file.size || 1))} %`;
    panel.querySelector('progress').value = batch.sent / (batch.bytes || 1);
  };
  try {
    await send(item, progress);
    batch.done++;
  } catch (error) {
    progress(0);
    if (!batch.cancellation.signal.aborted) {
      addRow(`${item.path}: ${error.message}`, 'alarm');
      if (++batch.failed === MAX_FAILURES) {
        batch.cancellation.abort();
      }
    }
  }
  row.remove();
};

const work = async () => {
  batch.workers++;
  while (batch.queue.length && !batch.cancellation.signal.aborted) {
    show();
    await transfer(batch.queue.shift());
  }
  batch.workers--;
  show();
  if (!batch.workers) {
    document.getElementById('keys').dispatchEvent(new Event('uploaded'));
  }
};

const enqueue = items => {
  if (!batch?.workers) {
    batch = { queue: [], workers: 0, files: 0, done: 0, failed: 0, bytes: 0, sent: 0, cancellation: new AbortController() };
    panel.querySelector('ul').replaceChildren();
    panel.querySelector('progress').value = 0;
  }
  batch.queue = batch.queue.concat(items);
  batch.files += items.length;
  batch.bytes += items.reduce((sum, item) => sum + item.file.size, 0);
  for (let idle = Math.min(PARALLEL_FILES - batch.workers, items.length); idle > 0; idle--) {
    work();
  }
  show();
};

const walk = async entry => {
  if (entry.isFile) {
    return [{ file: await new Promise(entry.file.bind(entry)), path: entry.fullPath.slice(1) }];
  }
  const reader = entry.createReader();
  const found = [];
  // A directory is read in batches, until one is empty.
  for (let entries; (entries = await new Promise(reader.readEntries.bind(reader))).length;) {
    found.push(await Promise.all(entries.map(walk)));
  }
  return found.flat(2);
};

if (panel) {
  panel.querySelector('button').addEventListener('click', () => batch.cancellation.abort());
  document.querySelectorAll('[data-pick]').forEach(button => {
    const input = document.getElementById(button.dataset.pick);
    button.addEventListener('click', () => input.click());
    input.addEventListener('change', () => {
      enqueue([...input.files].map(file => ({ file, path: file.webkitRelativePath || file.name })));
      input.value = '';
    });
  });
  for (const type of ['dragover', 'dragleave', 'drop']) {
    document.addEventListener(type, event => {
      if (event.dataTransfer.types.includes('Files')) {
        event.preventDefault();
        document.body.classList.toggle('dropping', type === 'dragover');
      }
    });
  }
  document.addEventListener('drop', event => {
    const entries = [...event.dataTransfer.items].map(item => item.webkitGetAsEntry()).filter(Boolean);
    if (entries.length) {
      Promise.all(entries.map(walk)).then(found => enqueue(found.flat()), error => {
        enqueue([]);
        addRow(`The dropped files cannot be read: ${error.message}`, 'alarm');
      });
    }
  });
  addEventListener('beforeunload', event => batch?.workers && event.preventDefault());
}
