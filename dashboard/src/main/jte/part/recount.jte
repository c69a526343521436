@import java.util.List
@import io.spillway.admin.UsageAnswer
@import io.spillway.dashboard.UsagePage
@import io.spillway.dashboard.Words
@param List<UsageAnswer> wrong
<div role="status">
@if(wrong.isEmpty())
<p>Every object was counted. All totals are correct.</p>
@else
<p>Every object was counted. The figures of ${Words.count(wrong.size(), "bucket")} were wrong and are corrected. <a href="/usage">Show the corrected totals</a></p>
<ul>
@for(var bucket : wrong)
<li>${bucket.bucket()}: ${UsagePage.describeCorrection(bucket)}</li>
@endfor
</ul>
@endif
</div>
