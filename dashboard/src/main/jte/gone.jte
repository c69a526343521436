@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.ObjectPages.Gone
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param Gone gone
!{var deleted = gone.history().deleted();}
@template.layout(visit = visit, title = gone.key(), command = "spillway explain " + Shell.quote(gone.bucket() + "/" + gone.key()), content = @`
<p class="path"><a href="/objects">Objects</a> / <a href="/objects/${gone.bucket()}">${gone.bucket()}</a> /</p>
<h1 class="key">${gone.key()}</h1>
@if(gone.byRule())
<p>A rule has deleted this object. It can be restored until the time shown below. Then rules leave it alone for 30 days.</p>
@template.part.deleted(visit = visit, bucket = gone.bucket(), objects = gone.history().expired(), keys = false)
@else
<dl class="story">
<div><dt>What happened</dt><dd>At @template.part.time(at = deleted.at()) it was deleted by ${deleted.who()}.</dd></div>
@if(deleted.behind() == null)
<div><dt>Can it be restored?</dt><dd>No: only the delete marker is left of it.</dd></div>
@else
<div><dt>Can it be restored?</dt><dd>Yes, as long as <a href="${gone.link(deleted.behind())}">its last version</a> is kept. Remove the delete marker, with any S3 client:</dd></div>
@endif
</dl>
@if(deleted.behind() != null)
<pre class="command" tabindex="0">aws --endpoint-url ${Shell.quote(gone.s3())} s3api delete-object --bucket ${Shell.quote(gone.bucket())} ${Shell.option("--key", gone.key())} ${Shell.option("--version-id", deleted.marker())}</pre>
@endif
@if(!gone.history().expired().isEmpty())
<section>
<h2>Expired versions</h2>
@template.part.deleted(visit = visit, bucket = gone.bucket(), objects = gone.history().expired(), keys = false)
</section>
@endif
@endif
@if(gone.history().keeper() != null)
<p>Site ${gone.history().keeper()} also has what was deleted last, and keeps it.</p>
@endif
`)
