@param String kind
@param String url
@param String encoded = null
<div class="preview" data-kind="${kind}" data-url="${url}" data-encoded="${encoded}"><p class="muted">Loading…</p></div>
