@import io.spillway.admin.ProtectionAnswer
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.protect.ProtectionPages
@import java.util.List
@param Visit visit
@param List<ProtectionAnswer> buckets
@param boolean plain = false
<table class="stack" data-plain="${plain}">
<thead><tr><th scope="col">Bucket</th><th scope="col">State</th><th scope="col">Losing this site loses</th><th scope="col" class="n">History</th></tr></thead>
<tbody>
@for(var bucket : buckets)
<tr><td class="key"><a href="${ProtectionPages.link(visit, bucket.bucket())}">${bucket.bucket()}</a></td><td data-name="State">@template.protect.state(bucket = bucket)@if(bucket.wave() != null) <span class="badge bad">Wave of changes</span>@endif</td><td data-name="Would lose">${Words.capitalize(Words.formatEmbeddedTimes(bucket.wouldLose()))}</td><td class="n" data-name="History">${bucket.history() == null ? "None" : Words.size(bucket.history().kept().bytes())}</td></tr>
@endfor
</tbody>
</table>
