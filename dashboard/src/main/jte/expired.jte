@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.ExpiredPages.Expired
@import io.spillway.dashboard.Visit
@param Visit visit
@param Expired expired
@template.layout(visit = visit, title = expired.bucket() + ": what rules deleted", command = "spillway expired list " + Shell.quote(expired.bucket()), content = @`
<p class="path"><a href="/objects">Objects</a> / <a href="/objects/${expired.bucket()}">${expired.bucket()}</a> /</p>
<h1>What rules deleted</h1>
@for(var held : expired.page().held())
<p class="alarm"><strong>Needs you.</strong> Policy ${held.policy()} would delete more of this bucket than its brake allows in a day. Since @template.part.time(at = held.since()) the rest waits.</p>
@endfor
@if(!expired.page().held().isEmpty())
<form class="deeds" hx-post="/objects/${expired.bucket()}/allow" hx-target="next .answer" hx-disabled-elt="find button">
@template.part.deed(visit = visit, needs = "operator", label = "That is right: let it go on for a day")
</form>
<div class="answer" aria-live="polite"></div>
@endif
@if(expired.page().objects().isEmpty())
<p>Nothing that could be brought back. What a rule deletes stays here for 7 days.</p>
@else
<p>Each object can be brought back until the time that stands beside it. Then rules leave it alone for 30 days.</p>
@template.part.deleted(visit = visit, bucket = expired.bucket(), objects = expired.page().objects(), keys = true)
@if(expired.page().next() != null)
<p><a href="${expired.next()}">The next ones</a></p>
@endif
@endif
`)
