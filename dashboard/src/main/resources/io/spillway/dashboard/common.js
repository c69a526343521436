// What several scripts need. Only the names of this file are visible in the others.
const isRefresh = event => Boolean(event.detail.requestConfig?.path.includes('?refresh'));

// Java writes a fixed offset as GMT+02:00, and browsers read it as +02:00.
const applianceZone = document.body.dataset.zone.replace(/^(GMT|UTC)(?=[+-])/, '');
