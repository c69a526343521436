@param String instruction
@param String text
<div class="secret" role="status">
<p>${instruction} The invitation works once, within an hour.</p>
<p><code class="invitation">${text}</code></p>
</div>
