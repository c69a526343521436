@param String what
@param String name
@param String secret
@param String warning
<div class="secret ${warning.isEmpty() ? "" : "warn"}" role="status">
<p><strong>${what} ${warning.isEmpty() ? "is ready." : "was created. " + warning}</strong> Copy the secret now: it is shown this once.</p>
<dl class="facts"><div><dt>${name}</dt><dd><code>${secret}</code></dd></div></dl>
</div>
