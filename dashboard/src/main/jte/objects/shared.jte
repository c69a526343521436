@import io.spillway.admin.ShareLinkAnswer
@import io.spillway.dashboard.Words
@param ShareLinkAnswer link
<textarea id="shared" rows="5" aria-label="Presigned URL" readonly>${link.url()}</textarea>
<p><button type="button" id="copy-link">Copy link</button></p>
<p class="muted">Valid until ${Words.formatTime(link.expires())}. To end it earlier, revoke <code>${link.id()}</code> under <a href="/objects/${link.bucket()}/links">Share links</a>.</p>
