@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.objects.ObjectPages.Gone
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.objects.ObjectLink
@import io.spillway.dashboard.protect.ProtectionPages
@param Visit visit
@param Gone gone
!{var link = new ObjectLink(gone.bucket(), gone.key(), "");}
!{var deleted = gone.history().deleted();}
@template.layout(visit = visit, title = gone.key(), command = "spillway object explain " + Shell.quote(gone.bucket() + "/" + gone.key()), content = @`
@template.objects.heading(visit = visit, link = link, exists = false)
<section>
@if(gone.historySince().isPresent())
            <p>The bucket has no such object now. If it was deleted after @template.part.time(at = gone.historySince().get()), the bucket's history has it.</p>
            <p><a class="button main" href="${ProtectionPages.link(visit, gone.bucket())}">Restore it from the history</a></p>
        @elseif(gone.byRule())
<p>A rule has deleted this object. It can be restored until the time shown below. Then rules leave it alone for 30 days.</p>
@template.part.deleted(visit = visit, bucket = gone.bucket(), objects = gone.history().expired(), keys = false)
@else
<dl class="story">
<div><dt>What happened</dt><dd>At @template.part.time(at = deleted.at()) it was deleted by ${deleted.who()}.</dd></div>
@if(deleted.behind() == null)
<div><dt>Can it be restored?</dt><dd>No: only the delete marker is left of it.</dd></div>
@else
<div><dt>Can it be restored?</dt><dd>Yes, as long as <a href="${gone.link(deleted.behind())}">its last version</a> is kept.</dd></div>
@endif
</dl>
@if(deleted.behind() != null)
<form hx-post="${link.urlFor("undelete")}" hx-target="#content">@template.part.deed(visit = visit, needs = "operator", label = "Undelete", look = "main")</form>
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
</section>
`)
