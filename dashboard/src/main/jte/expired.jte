@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.ExpiredPages.Expired
@import io.spillway.dashboard.Visit
@param Visit visit
@param Expired expired
@template.layout(visit = visit, title = expired.bucket() + ": expired objects", command = "spillway expired list " + Shell.quote(expired.bucket()), content = @`
<p class="path"><a href="/objects">Objects</a> / <a href="/objects/${expired.bucket()}">${expired.bucket()}</a> /</p>
<h1>Expired objects</h1>
@for(var held : expired.page().held())
<p class="alarm"><strong>Needs attention.</strong> Policy ${held.policy()} would delete more of this bucket than its brake allows in a day. Since @template.part.time(at = held.since()) the rest waits.</p>
@endfor
@if(!expired.page().held().isEmpty())
<form class="deeds" hx-post="/objects/${expired.bucket()}/allow" hx-target="next .answer" hx-disabled-elt="find button">
@template.part.deed(visit = visit, needs = "operator", label = "Allow these deletions for a day")
</form>
<div class="answer" aria-live="polite"></div>
@endif
@if(expired.page().objects().isEmpty())
<p>Nothing to restore. Expired objects are kept for 7 days.</p>
@else
<p>Each object can be restored until the time shown. Then rules leave it alone for 30 days.</p>
@template.part.deleted(visit = visit, bucket = expired.bucket(), objects = expired.page().objects(), keys = true)
@if(expired.page().next() != null)
<p><a href="${expired.next()}">Next page</a></p>
@endif
@endif
`)
