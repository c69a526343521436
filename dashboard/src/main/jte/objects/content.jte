@param String kind
@param String url
<div class="preview" data-kind="${kind}" data-url="${url}"><p class="muted">Loading…</p></div>
