@param String text
<div class="sheet" id="sheet">
<pre class="lines" aria-hidden="true">1</pre>
<textarea name="text" aria-label="Text of the policy" aria-describedby="words-help" spellcheck="false" autocomplete="off" autocapitalize="off" wrap="off" rows="16" hx-post="/editor/check" data-draft="policy" hx-trigger="load, outdated, priced from:body, input changed delay:300ms" hx-target="#check" hx-sync="this:replace">
${text}</textarea>
</div>
