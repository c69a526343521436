@import io.spillway.admin.BranchAnswer
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import java.util.List
@param Visit visit
@param String target
@param List<BranchAnswer> branches
@if(branches.isEmpty())<p class="muted">The target has no backups yet.</p>@endif
<dl class="facts">
@for(var branch : branches)
<div><dt>${branch.name()}</dt><dd>${Words.formatEmbeddedTimes(Words.capitalize(branch.origin()))}: ${Words.count(branch.buckets(), "bucket")}, ${Words.size(branch.bytes())}, newest backup @template.part.time(at = branch.newestBackup())
@if(branch.abandoned() != null)<form hx-post="/targets/${target}/branches/${branch.name()}/delete" hx-target="closest .answer" hx-confirm="Delete branch ${branch.name()}? Writes that only it knows can then no longer be restored.">@template.part.deed(visit = visit, needs = "operator", label = "Delete branch", look = "danger")</form>@endif
</dd></div>
@endfor
</dl>
