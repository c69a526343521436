@import java.util.List
@import io.spillway.admin.FolderAnswer.FolderEntry
@import io.spillway.admin.PlacementAnswer
@import io.spillway.cluster.api.name.NamespaceName
@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.objects.Deletion
@import io.spillway.dashboard.objects.ObjectLink
@param Visit visit
@param ObjectLink link
@param List<FolderEntry> versions
@param Deletion deletion
!{var shown = versions.stream().filter(one -> link.version().isEmpty() || link.version().equals(one.version())).findFirst().orElse(null);}
@template.layout(visit = visit, title = link.key(), command = "aws s3 ls " + Shell.quote("s3://" + NamespaceName.local(link.bucket()) + "/" + link.key()), content = @`
@template.objects.heading(visit = visit, link = shown == null ? link : link.withIfMatch(shown.etag()), deletion = deletion, exists = shown == null || shown.size() != null)
@if(shown == null)
<p class="notice">No details: the object does not exist, or this key may not list it.</p>
@elseif(shown.size() == null)
<p class="notice warn">This object is deleted.</p>
@else
<section>
<h2>Details</h2>
<dl class="facts">
<div><dt>Size</dt><dd>${Words.size(shown.size())}</dd></div>
<div><dt>Modified</dt><dd>@template.part.time(at = shown.modified())</dd></div>
<div><dt>Storage class</dt><dd>${shown.storageClass()}</dd></div>
</dl>
</section>
@endif
@template.objects.versions(visit = visit, deletion = deletion, link = link, versions = versions.stream().map(one -> new PlacementAnswer.Version(one.version(), one.modified(), one.size(), null, one.etag())).toList())
`)
