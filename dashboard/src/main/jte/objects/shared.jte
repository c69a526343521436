@import io.spillway.admin.S3Answer.PresignedUrl
@import io.spillway.dashboard.Words
@param PresignedUrl link
<textarea id="shared" rows="5" aria-label="Presigned URL" readonly>${link.url()}</textarea>
<p><button type="button" id="copy-link">Copy link</button></p>
<p class="muted">Valid until ${Words.when(link.expires())}. To revoke it earlier, disable access key <code>${link.accessKeyId()}</code>.</p>
