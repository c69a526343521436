@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.objects.ExpiredPages.Expired
@import io.spillway.dashboard.Visit
@param Visit visit
@param Expired expired
@template.layout(visit = visit, title = expired.bucket() + ": expired objects", command = "spillway object expired list " + Shell.quote(expired.bucket()), content = @`
@template.objects.tabs(visit = visit, bucket = expired.bucket(), tab = "expired")
<section>
<h2>Expired objects</h2>
@for(var held : expired.page().held())
<p class="alarm"><strong>Needs attention.</strong> Policy ${held.policy()} would delete more of this bucket than its brake allows in a day. Since @template.part.time(at = held.since()) further deletions are blocked.</p>
@endfor
@if(!expired.page().held().isEmpty())
<form class="deeds" hx-post="/objects/${expired.bucket()}/allow" hx-target="next .answer">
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
</section>
`)
