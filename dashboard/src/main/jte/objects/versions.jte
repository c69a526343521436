@import java.util.List
@import io.spillway.admin.PlacementAnswer
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.objects.Deletion
@import io.spillway.dashboard.objects.ObjectLink
@param Visit visit
@param Deletion deletion
@param ObjectLink link
@param List<PlacementAnswer.Version> versions
@if(versions.size() > 1)
<section id="versions">
<h2>Versions</h2>
<table data-plain>
<thead><tr><th scope="col">Modified</th><th scope="col" class="n">Size</th><th scope="col" class="wide">Version</th><th scope="col"><span class="unseen">Actions</span></th></tr></thead>
<tbody>
@for(var version : versions)
!{var latest = version.equals(versions.getFirst());}
<tr><td>@if(version.size() == null)@template.part.time(at = version.modified())@else<a href="${link.withVersion(latest ? "" : version.id()).urlFor("object")}">@template.part.time(at = version.modified())</a>@endif @if(version.lock() != null)<small>Locked: ${Words.formatEmbeddedTimes(version.lock())}</small>@endif</td>
<td class="n">${version.size() == null ? "delete marker" : Words.size(version.size())}</td><td class="wide key"><code>${version.id()}</code></td>
<td class="n">
@if(latest && version.size() != null)
<span class="badge good">Current</span>
@elseif(visit.mayUseS3() && latest)
<button class="quiet" hx-post="${link.urlFor("undelete")}" hx-target="next .answer">Undelete</button>
@elseif(visit.mayUseS3() && version.size() != null)
<button class="quiet" hx-post="${link.withVersion(version.id()).urlFor("revert")}" hx-target="next .answer" hx-confirm="Copy this version over the current one?">Restore</button>
@endif
@if(visit.mayUseS3() && version.size() != null)
<button class="quiet danger" hx-post="${link.withVersion(version.id()).withIfMatch(version.etag()).urlFor("delete") + deletion.queryFor(true)}" hx-target="next .answer" hx-confirm="Delete the version of ${Words.formatTime(version.modified())}? ${deletion.describeForVersions()}">Remove</button>
@endif
</td></tr>
@endfor
</tbody>
</table>
<div class="answer" aria-live="polite"></div>
</section>
@endif
