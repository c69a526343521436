@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.objects.Deletion
@import io.spillway.dashboard.objects.ObjectLink
@param Visit visit
@param ObjectLink link
@param Deletion deletion = null
@param boolean exists = true
@param String price = ""
<p class="path"><a href="/objects">Buckets</a> / @template.objects.trail(folder = link.folder())</p>
<div class="title">
<h1 class="key">${link.name()}</h1>
@if(exists && visit.mayUseS3())
<div class="deeds" hx-target="#content" hx-inherit="hx-target">
<button class="main" hx-post="${link.urlFor("download")}">Download${price.isEmpty() ? "" : ", up to " + price}</button>
<button hx-post="${link.urlFor("preview")}">Preview</button>
<button data-dialog="share">Share…</button>
<button class="danger" hx-post="${link.urlFor("delete") + deletion.queryFor(!link.version().isEmpty())}" hx-confirm="${link.version().isEmpty() ? "Delete this object? " + deletion.describeForObjects() : "Delete this version? " + deletion.describeForVersions()}">${link.version().isEmpty() ? "Delete" : "Delete version"}</button>
</div>
@elseif(exists)
<p>Download and sharing need the role operator.</p>
@endif
</div>
@if(!link.version().isEmpty())<p class="notice">This is version <code>${link.version()}</code>. <a href="${link.withVersion("").urlFor("object")}">Show the current one</a></p>@endif
<div id="content" aria-live="polite"></div>
<dialog id="share" aria-label="Share">
<div class="title"><h2>Share by presigned URL</h2><button class="quiet" data-close>Close</button></div>
<p>Anyone with the link can download this object without logging in.</p>
<form class="deeds" hx-post="${link.urlFor("share")}" hx-target="next .answer">
<label>Valid for <select name="seconds"><option value="900">15 minutes</option><option value="3600" selected>1 hour</option><option value="86400">1 day</option><option value="604800">7 days</option></select></label>
<button class="main">Create link</button>
</form>
<div class="answer" aria-live="polite"></div>
</dialog>
